// Btrfs never overwrites data in place, so a full pool fails even writes to existing files.

const MIB = 2 ** 20;
const GIB = 2 ** 30;
/** Smaller steps are not worth three programs. */
const MIN_GROWTH_BYTES = 64 * MIB;
const HOME_ROOM_BYTES = 2 * GIB;

export interface Space {
  readonly sizeBytes: number;
  readonly freeBytes: number;
}

/** The room that a pool needs beyond its data. */
export interface Demand {
  /** True for a standby or a superseded copy, to which no container writes. */
  readonly isLean: boolean;
  /** True if it receives no rounds either, so that its surplus is permanent. */
  readonly isSuperseded: boolean;
  /** The size that the user has set, or 0. */
  readonly minBytes: number;
  /** The free space that fast writers call for. */
  readonly burstBytes: number;
}

export const HOME: Demand = { isLean: false, isSuperseded: false, minBytes: 0, burstBytes: 0 };
export const LEAN: Demand = { ...HOME, isLean: true };

/** True if a home that cannot grow is reported. */
export function isLow({ sizeBytes, freeBytes }: Space): boolean {
  return freeBytes < Math.max(GIB, sizeBytes * 0.3);
}

/** True if snapshots must give up their space to the service. Btrfs may need 256 MiB of what it reports as free. */
export function isCritical({ sizeBytes, freeBytes }: Space): boolean {
  return freeBytes < Math.max(384 * MIB, sizeBytes * 0.05);
}

/** True if points must give up their space. They go first, and the kernel needs time to free it. */
export function isScarce({ sizeBytes, freeBytes }: Space): boolean {
  return isCritical({ sizeBytes, freeBytes: freeBytes / 2 });
}

/** Returns the size below which a pool is not given this much data. */
export function leastSizeFor(dataBytes: number): number {
  return dataBytes + Math.max(512 * MIB, dataBytes * 0.1);
}

/** Returns how much of the host's free space the pools may take. */
export function spareBytesOf(host: Space): number {
  return host.freeBytes - Math.min(GIB, host.sizeBytes * 0.05);
}

/** True if the host could not give a home its room. */
export function isTight(host: Space): boolean {
  return spareBytesOf(host) < HOME_ROOM_BYTES;
}

export function shouldGrow(space: Space, { isLean, minBytes, burstBytes }: Demand): boolean {
  if (isLean) return isCritical(space);
  const leastFreeBytes = Math.max(HOME_ROOM_BYTES * 0.75, burstBytes / 2);
  return isLow(space) || space.freeBytes < leastFreeBytes || space.sizeBytes < minBytes;
}

export function wantedSize(dataBytes: number, { isLean, minBytes, burstBytes }: Demand): number {
  const homeBytes = dataBytes + Math.max(HOME_ROOM_BYTES, dataBytes * 0.6, burstBytes);
  return Math.ceil((isLean ? leastSizeFor(dataBytes) : Math.max(minBytes, homeBytes)) / MIB) * MIB;
}

/** True if the pool should shrink. The margin keeps it from following every change of its data. */
export function hasSurplus({ sizeBytes, freeBytes }: Space, demand: Demand): boolean {
  const wantedBytes = wantedSize(sizeBytes - freeBytes, demand);
  return sizeBytes - wantedBytes > Math.max(512 * MIB, wantedBytes * 0.2);
}

/** Returns the size to which the pool's file grows. It leaves room for the host's other files. */
export function plannedSize(
  fileBytes: number,
  dataBytes: number,
  host: Space,
  demand = HOME,
): number {
  const maxBytes = Math.floor((fileBytes + spareBytesOf(host)) / MIB) * MIB;
  // A guess must not take the whole disk, however often a program repeats an impossible allocation.
  const burstBytes = Math.min(demand.burstBytes, (maxBytes - dataBytes) / 2);
  const bytes = Math.min(wantedSize(dataBytes, { ...demand, burstBytes }), maxBytes);
  const isNeeded = [demand.minBytes, leastSizeFor(dataBytes)].some(
    (least) => fileBytes < least && bytes >= least,
  );
  return isNeeded || bytes - fileBytes >= MIN_GROWTH_BYTES ? bytes : fileBytes;
}
