// Btrfs never overwrites data in place, so a full pool fails even writes to existing files.

const MIB = 2 ** 20;
const GIB = 2 ** 30;
/** Smaller steps are not worth three programs. */
const MIN_GROWTH_BYTES = 64 * MIB;

export interface Space {
  readonly sizeBytes: number;
  readonly freeBytes: number;
}

/** True if the pool should grow. The margin lasts for several seconds of a fast disk's writes. */
export function isLow({ sizeBytes, freeBytes }: Space): boolean {
  return freeBytes < Math.max(GIB, sizeBytes * 0.3);
}

/** True if snapshots must give up their space to the service. Btrfs may need 256 MiB of what it reports as free. */
export function isCritical({ sizeBytes, freeBytes }: Space): boolean {
  return freeBytes < Math.max(384 * MIB, sizeBytes * 0.05);
}

/** Returns the size below which a pool is not given this much data. */
export function leastSizeFor(dataBytes: number): number {
  return dataBytes + Math.max(512 * MIB, dataBytes * 0.1);
}

/** Returns how much of the host's free space the pools may take. */
export function spareBytesOf(host: Space): number {
  return host.freeBytes - Math.min(GIB, host.sizeBytes * 0.05);
}

/** Returns the size to give the pool's file. It never shrinks, and leaves room for the host's other files. */
export function plannedSize(fileBytes: number, dataBytes: number, host: Space): number {
  const wantedBytes = dataBytes + Math.max(2 * GIB, dataBytes * 0.6);
  const bytes = Math.floor(Math.min(wantedBytes, fileBytes + spareBytesOf(host)) / MIB) * MIB;
  return bytes - fileBytes < MIN_GROWTH_BYTES ? fileBytes : bytes;
}
