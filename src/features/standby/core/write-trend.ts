import { isLow, type Space } from "./space.ts";

const MIB = 2 ** 20;
const HALF_LIFE_MS = 1_000;
/** With that half-life, the room lasts for about ten seconds of a steady writer. */
const BURST_FACTOR = 8;
const MAX_BURST_BYTES = 8 * 2 ** 30;
/** Btrfs cannot use the last mebibytes of a device. */
const REST_BYTES = 16 * MIB;

/** The space of a pool, in which writes that are still in memory count as used. */
export interface Usage extends Space {
  /** Space that Btrfs has not yet assigned to a chunk of data or metadata. */
  readonly unassignedBytes: number;
}

export interface WriteTrend {
  readonly atMs: number;
  readonly usage: Usage;
  /** Growth of the data, with exponential decay. */
  readonly recentBytes: number;
  /** True if a write has probably failed for lack of space since the previous sample. */
  readonly hasOverflowed: boolean;
}

export function usedBytesOf({ sizeBytes, freeBytes }: Space): number {
  return sizeBytes - freeBytes;
}

export function nextTrend(before: WriteTrend | undefined, usage: Usage, atMs: number): WriteTrend {
  if (!before) return { atMs, usage, recentBytes: 0, hasOverflowed: false };
  const decay = 0.5 ** ((atMs - before.atMs) / HALF_LIFE_MS);
  const addedBytes = usedBytesOf(usage) - usedBytesOf(before.usage);
  const hasRunOut = (field: "freeBytes" | "unassignedBytes"): boolean =>
    usage[field] < REST_BYTES && before.usage[field] >= REST_BYTES;
  // Btrfs assigns all its space to chunks before it refuses an allocation. Those chunks stay empty.
  const hasOverflowed = hasRunOut("freeBytes") || (hasRunOut("unassignedBytes") && !isLow(usage));
  const recentBytes = Math.max(0, before.recentBytes * decay + addedBytes);
  return { atMs, usage, recentBytes, hasOverflowed };
}

/** Returns the free space that the present writers call for. The size of a refused write is unknown. */
export function burstBytesOf({ usage, recentBytes, hasOverflowed }: WriteTrend): number {
  return hasOverflowed
    ? Math.max(MAX_BURST_BYTES, 4 * usage.freeBytes)
    : Math.min(MAX_BURST_BYTES, BURST_FACTOR * recentBytes);
}
