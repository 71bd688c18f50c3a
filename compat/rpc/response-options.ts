/** The released function saved a hidden class per response in Node.js 20, and changed no behaviour. */
export function completeResponseOptions(): void {
  return undefined;
}
