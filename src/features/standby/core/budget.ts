import type { Point } from "../../../model/generated/types.ts";
import { MIN_HISTORY_BYTES } from "../../../model/task/history.ts";
import { spareBytesOf, type Space } from "./space.ts";

/** A pool does not shrink for less. */
const MIN_RETURNED_BYTES = 512 * 2 ** 20;

/** The share of the budget that thinning keeps free. */
const MARGIN_SHARE = 0.15;

export interface PoolUsage {
  readonly usedBytes: number;
  /** The size of the present files. */
  readonly dataBytes: number;
  readonly host: Space;
}

export interface HistorySpace {
  readonly bytes: number;
  readonly budgetBytes: number;
}

/** The data counts with its largest size in any point. Otherwise, dropping a table would delete the points that have it. */
export function historySpace(
  points: readonly Point[],
  { usedBytes, dataBytes, host }: PoolUsage,
  chosenBytes: number,
): HistorySpace {
  const peakBytes = Math.max(dataBytes, ...points.map((each) => each.dataBytes));
  const bytes = points.length === 0 ? 0 : Math.max(0, usedBytes - peakBytes);
  // History takes at most half of what the host would have free without it.
  const affordableBytes = Math.max(0, Math.floor((spareBytesOf(host) + bytes) / 2));
  const wantedBytes = chosenBytes || Math.max(MIN_HISTORY_BYTES, peakBytes);
  return { bytes, budgetBytes: Math.min(wantedBytes, affordableBytes) };
}

/** Leaves room for the writes until the next measurement. `growthBytes` is the growth since the last one. */
export function needsThinning({ bytes, budgetBytes }: HistorySpace, growthBytes: number): boolean {
  const marginBytes = Math.min(
    budgetBytes * MARGIN_SHARE + Math.max(0, growthBytes),
    budgetBytes / 2,
  );
  return bytes + marginBytes > budgetBytes;
}

/** True if the host's disk is nearly full, and the pool could shrink without its points. */
export function crowdsHost({ usedBytes, dataBytes, host }: PoolUsage): boolean {
  return spareBytesOf(host) <= 0 && usedBytes - dataBytes > MIN_RETURNED_BYTES;
}

/** Returns the space that a point from another pool may take. Like the pool's own, a spared point can exceed the budget. */
export function roomForPoint(
  points: readonly Point[],
  usage: PoolUsage,
  chosenBytes: number,
  { point, isSpared }: { readonly point: Point; readonly isSpared: boolean },
): number {
  const affordable = historySpace(points, usage, Infinity);
  const hostBytes = affordable.budgetBytes - affordable.bytes;
  const { bytes, budgetBytes } = historySpace([...points, point], usage, chosenBytes);
  const droppedBytes = Math.max(0, point.dataBytes - usage.usedBytes);
  const freeBytes = budgetBytes - bytes + droppedBytes;
  const marginBytes = Math.floor(budgetBytes * MARGIN_SHARE);
  // Only a small point may take the margin: to free it again, thinning deletes other points first.
  const ownBytes = Math.max(freeBytes - marginBytes, Math.min(freeBytes, marginBytes));
  return isSpared ? hostBytes : Math.min(hostBytes, ownBytes);
}
