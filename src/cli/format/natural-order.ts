/**
 * Compares runs of digits numerically, so that "node2" sorts before "node10".
 * Source: fvbommel/sortorder NaturalLess, which Docker uses for its listings.
 */
export function naturalOrder(first: string, second: string): number {
  const firstChunks = chunks(first);
  const secondChunks = chunks(second);
  for (let at = 0; at < Math.min(firstChunks.length, secondChunks.length); at++) {
    const order = compareChunks(firstChunks[at] ?? "", secondChunks[at] ?? "");
    if (order !== 0) return order;
  }
  return firstChunks.length - secondChunks.length;
}

function chunks(name: string): readonly string[] {
  return name.match(/\d+|[^\d]/g) ?? [];
}

function compareChunks(one: string, other: string): number {
  if (/^\d/.test(one) && /^\d/.test(other)) {
    const [digits, otherDigits] = [one.replace(/^0+/, ""), other.replace(/^0+/, "")];
    if (digits.length !== otherDigits.length) return digits.length - otherDigits.length;
    if (digits !== otherDigits) return digits < otherDigits ? -1 : 1;
    return one.length - other.length; // Equal numbers: fewer leading zeros first.
  }
  if (one === other) return 0;
  return one < other ? -1 : 1;
}
