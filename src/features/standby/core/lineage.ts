// A home's lineage names the snapshots whose writes its volumes have. It is stored in the pool, so it goes
// back in time with the data. A standby with a snapshot outside that lineage has writes that the home lacks.
// The stored mark and the messages carry it in their field `history`.

import { roundOf, takenMsOf } from "./snapshots.ts";

/** Consecutive snapshots, in which neither the round nor the time decreases. */
interface Span {
  readonly first: string;
  readonly last: string;
}

/** The oldest span is first. */
export type Lineage = readonly Span[];

/** Each new standby begins a span. The oldest are forgotten. */
const MAX_SPANS = 32;
/** Release 0.4 may have sent the round after its last snapshot, and deleted it before a retry. */
const RETRY_MS = 3_600_000;

export function includes(lineage: Lineage, snapshot: string): boolean {
  return lineage.some(({ first, last }) => isInOrder(first, snapshot) && isInOrder(snapshot, last));
}

/** True if the lineage had begun by the snapshot's time, but has a gap there. */
export function skips(lineage: Lineage, snapshot: string): boolean {
  const atMs = takenMsOf(snapshot);
  // Spans after the first may have been forgotten.
  const spans = lineage.slice(lineage.length < MAX_SPANS ? 0 : 1);
  const earlier = spans.filter(({ first }) => takenMsOf(first) <= atMs);
  return earlier.length > 0 && earlier.every(({ last }) => takenMsOf(last) < atMs);
}

/** Adds the snapshot. The span of `base` is never forgotten, because the standby may still be there. */
export function extended(lineage: Lineage, snapshot: string, base = ""): Lineage {
  const span = lineage.at(-1);
  if (includes(lineage, snapshot)) return lineage;
  if (span && isInOrder(span.last, snapshot) && roundOf(snapshot) <= roundOf(span.last) + 1)
    return [...lineage.slice(0, -1), { first: span.first, last: snapshot }];
  const forgotten =
    lineage.length < MAX_SPANS ? undefined : lineage.find((each) => !includes([each], base));
  return [...lineage.filter((each) => each !== forgotten), { first: snapshot, last: snapshot }];
}

/** Completes a home's stored lineage with the snapshots in its pool. */
export function lineageOf(stored: Lineage | undefined, snapshots: readonly string[]): Lineage {
  const sorted = snapshots.toSorted((left, right) => takenMsOf(left) - takenMsOf(right));
  if (stored) return sorted.reduce((lineage, each) => extended(lineage, each), stored);
  const latest = sorted.at(-1);
  if (latest === undefined) return [];
  const retried = (first: string): Span => ({
    first,
    last: `${roundOf(first) + 1}-${takenMsOf(first) + RETRY_MS}`,
  });
  return [...sorted.map(retried), { first: latest, last: latest }];
}

/** Returns the snapshot that the home took last, or "". */
export function latestIn(lineage: Lineage): string {
  return lineage.at(-1)?.last ?? "";
}

function isInOrder(earlier: string, later: string): boolean {
  return roundOf(earlier) <= roundOf(later) && takenMsOf(earlier) <= takenMsOf(later);
}
