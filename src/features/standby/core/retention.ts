import type { HistoryPolicy, Point } from "../../../model/generated/types.ts";
import { EARLY_MS } from "../../../model/projects/releases.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const KEPT_RELEASES = 5;
/** The oldest point goes before a gap opens that is this large a share of its own age. */
const MAX_GAP_SHARE = 0.8;

/** Returns the points that are too old, or too close together for their age. */
export function expiredPoints(
  points: readonly Point[],
  policy: HistoryPolicy,
  nowMs: number,
): readonly Point[] {
  const timed = points.filter(({ release }) => release === 0);
  const releases = points.filter(isRelease);
  const early = points.filter(({ isEarly }) => isEarly);
  const latest = new Set([...latestReleases(points), ...sparedPoints(points)]);
  return points.filter((point) => {
    const keepMs = policy.mayShorten ? policy.keepMs : Math.max(policy.keepMs, point.keepMs);
    if (keepMs === 0) return true;
    if (point.release !== 0) {
      if (nowMs - point.takenMs > keepMs) return true;
      const alike = point.isEarly ? early : releases;
      // The first of a series of attempts has the data from before all of them.
      const previous = alike[alike.indexOf(point) - 1];
      // Its release may still come.
      if (point.isEarly && previous?.release !== point.release && nowMs - point.takenMs <= EARLY_MS)
        return false;
      return !latest.has(point) && !!previous && sharePeriod(previous, point, nowMs);
    }
    // An unchanged pool gets no points, so each stands for all the time until the next.
    const next = timed[timed.indexOf(point) + 1];
    if (!next) return policy.keepMs === 0 && nowMs - point.takenMs > keepMs;
    const ageMs = nowMs - next.takenMs;
    return ageMs > keepMs || (ageMs > HOUR_MS && sharePeriod(point, next, nowMs));
  });
}

/** Returns the point to delete first for the budget. History gets coarser before it gets shorter. */
export function sparePoint(points: readonly Point[]): Point | undefined {
  const newest = points.at(-1);
  const needed = sparedPoints(points);
  const releases = latestReleases(points);
  if (!newest) return undefined;
  const spare = points.filter((each) => each !== newest && !needed.includes(each));
  const lossOf = (point: Point): number => {
    const at = points.indexOf(point);
    const previous = points[at - 1];
    const next = points[at + 1];
    const share =
      previous && next && !releases.includes(point)
        ? (next.takenMs - previous.takenMs) / (newest.takenMs - previous.takenMs + 1)
        : 1;
    return point === spare[0] ? Math.min(share, MAX_GAP_SHARE) : share;
  };
  return spare.toSorted((left, right) => lossOf(left) - lossOf(right))[0];
}

/** Returns the point to delete first if the live data or the host needs the space. */
export function leastNeededPoint(points: readonly Point[]): Point | undefined {
  const needed = sparedPoints(points);
  return sparePoint(points) ?? points.find((each) => !needed.includes(each)) ?? needed[0];
}

/** Marks a deployer's release that follows another within an hour. Deletions would later hide that. */
export function withSeries(points: readonly Point[], added: Point): Point {
  const last = points.findLast(isRelease);
  const isClose = last?.isDelegated === true && added.takenMs - last.takenMs <= HOUR_MS;
  return { ...added, continuesSeries: added.isDelegated && isClose };
}

/** The points that the budget spares, the most needed last. */
export function sparedPoints(points: readonly Point[]): readonly Point[] {
  const releases = points.filter(isRelease).toReversed();
  const needed = [
    releases[0],
    releases.find(({ isGood }) => isGood),
    // A release can succeed and still damage the data.
    releases.find(({ continuesSeries }) => !continuesSeries),
  ];
  return withEarlyPoints(
    points,
    releases.filter((each) => needed.includes(each)),
  );
}

/** Returns the point that a rollback uses instead of the release's own, because its code had already run. */
export function earlyPointOf(
  points: readonly Point[],
  { release, takenMs }: Point,
): Point | undefined {
  return points.find(
    (each) =>
      each.isEarly &&
      each.release === release &&
      each.takenMs <= takenMs &&
      takenMs - each.takenMs <= EARLY_MS,
  );
}

function withEarlyPoints(points: readonly Point[], releases: readonly Point[]): readonly Point[] {
  return releases.flatMap((each) => [each, earlyPointOf(points, each) ?? []].flat());
}

/** A deployer's releases do not count against those of admins. */
function latestReleases(points: readonly Point[]): readonly Point[] {
  const latest = [false, true].flatMap((isDelegated) =>
    points
      .filter((each) => isRelease(each) && each.isDelegated === isDelegated)
      .slice(-KEPT_RELEASES),
  );
  return withEarlyPoints(points, latest);
}

function sharePeriod(earlier: Point, later: Point, nowMs: number): boolean {
  const ageMs = nowMs - later.takenMs;
  const periodMs = ageMs > DAY_MS ? DAY_MS : ageMs > HOUR_MS ? HOUR_MS : MINUTE_MS;
  return Math.ceil(earlier.takenMs / periodMs) === Math.ceil(later.takenMs / periodMs);
}

function isRelease({ release, isEarly }: Point): boolean {
  return release !== 0 && !isEarly;
}
