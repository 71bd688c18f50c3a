import { WAIT_LIMIT_MS } from "./protocol.ts";

/** Rate of release, as a multiple of the rate of arrival. A queue then empties in the time that it took to fill. */
const SPEED = 2;
/** Between two requests of one site on one node: 200 a second for a burst, and 10 for a few visitors. */
export const GAP_MS = { min: 5, max: 100 };
/** A full queue leaves in this time at the highest rate. */
const BURST_MS = 5000;

export interface Arrival {
  /** At the proxy. A page joins the queue later, when it has failed. */
  readonly startMs: number;
}

/** The gap for twice the queue's mean rate of arrival. Bursts are spread: back to back, they could overload the site. */
export function steadyGapMs(oldestFirst: readonly Arrival[]): number {
  const [first, last] = [oldestFirst[0], oldestFirst.at(-1)];
  if (!first || !last || first === last) return GAP_MS.max;
  return Math.min(GAP_MS.max, (last.startMs - first.startMs) / (oldestFirst.length - 1) / SPEED);
}

/** The gap after the first request, which leaves now. It is below `steadyMs` if another would otherwise leave after its limit. */
export function releaseGapMs(
  oldestFirst: readonly Arrival[],
  steadyMs: number,
  nowMs: number,
): number {
  const gapMs = oldestFirst.reduce(
    (least, { startMs }, turns) =>
      turns === 0 ? least : Math.min(least, (startMs + WAIT_LIMIT_MS - nowMs) / turns),
    steadyMs,
  );
  return Math.max(GAP_MS.min, gapMs);
}

/**
 * Time after a site's return for which new requests join its queue. Without this limit, the queue
 * of a site with over 200 forms a second would never end.
 */
export function catchUpMs(longestWaitMs: number): number {
  return longestWaitMs / (SPEED - 1) + BURST_MS;
}
