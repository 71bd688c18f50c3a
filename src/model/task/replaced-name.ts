/** Leaves room for the suffix in a volume name. */
const MAX_KEPT_CHARS = 200;

/** Returns the name under which a restore or a failover keeps a volume's former data. */
export function replacedName(name: string, orderId: string): string {
  return `${name.slice(0, MAX_KEPT_CHARS)}.replaced-${orderId.slice(-8)}`;
}

export function isReplacedNameOf(name: string, candidate: string): boolean {
  return candidate === replacedName(name, candidate);
}

/** Returns the volume whose data a replaced volume has. */
export function originalNameOf(name: string): string {
  return isReplacedName(name) ? originalNameOf(name.slice(0, name.lastIndexOf("."))) : name;
}

export function isReplacedName(name: string): boolean {
  return /\.replaced-[\w-]{8}$/.test(name);
}
