/** Remembers each result for as long as its argument exists. The argument must be immutable. */
export function memoize<Key extends object, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const results = new WeakMap<Key, Value>();
  return (key) => {
    const known = results.get(key);
    if (known !== undefined || results.has(key)) return known as Value; // Stored below, even if undefined.
    const result = compute(key);
    results.set(key, result);
    return result;
  };
}
