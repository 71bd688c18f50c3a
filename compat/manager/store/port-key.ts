/** The released key has the protocol's number, and the current one its name. */
export function portKey(protocol: number, publishedPort: number): string {
  return `${protocol}/${publishedPort}`;
}
