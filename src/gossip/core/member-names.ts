/** An engine's name consists of hexadecimal digits. */
const MANAGER_PREFIX = "skein-";

/**
 * Returns a Skein manager's name in the gossip. It survives a restart, because engines drop a
 * member's entries as soon as another name appears at its address.
 */
export function managerName(host: string): string {
  return MANAGER_PREFIX + host;
}

export function isManagerName(node: string): boolean {
  return node.startsWith(MANAGER_PREFIX);
}
