/** Reads the first message, which is undefined in an empty stream. Leaving `rest` ends the stream. */
export async function splitFirst<T>(
  messages: AsyncIterable<T>,
): Promise<readonly [first: T | undefined, rest: AsyncIterable<T>]> {
  const iterator = messages[Symbol.asyncIterator]();
  const first = await iterator.next();
  return [
    first.done === true ? undefined : first.value,
    { [Symbol.asyncIterator]: () => iterator },
  ];
}

/** Skips messages without data, such as keepalives. */
export async function* dataOf(
  messages: AsyncIterable<{ readonly data: Uint8Array }>,
): AsyncGenerator<Uint8Array> {
  for await (const { data } of messages) if (data.length > 0) yield data;
}
