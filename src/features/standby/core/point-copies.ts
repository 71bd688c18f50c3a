import type { DataLoss, HistoryPolicy, Point } from "../../../model/generated/types.ts";
import { missingNames, sortedPoints } from "./points.ts";
import { expiredPoints, sparedPoints } from "./retention.ts";

export interface PointListing {
  readonly role: "home" | "standby" | "former";
  /** Their `names` are only those of the group. */
  readonly points: readonly Point[];
}

export interface PointCopy<Pool> {
  readonly point: Point;
  readonly source: Pool;
  readonly target: Pool;
  /** The points that both pools have, the most similar first. Without one, all data is sent. */
  readonly bases: readonly Point[];
  readonly isSpared: boolean;
}

export interface GroupHistory {
  readonly policy: HistoryPolicy;
  readonly losses: readonly DataLoss[];
}

/** Returns the copies that the home and the standby lack, the most needed first. */
export function missingCopies<Pool extends PointListing>(
  pools: readonly Pool[],
  { policy, losses }: GroupHistory,
  nowMs: number,
  isWanted: (point: Point, target: Pool) => boolean,
): readonly PointCopy<Pool>[] {
  const offers = pools.flatMap((target) =>
    pools
      .filter((source) => supplies(source, target))
      .flatMap((source) => offersOf(source, target, losses))
      .filter(({ point }) => isWanted(point, target)),
  );
  if (offers.length === 0) return [];
  const own = pools.flatMap(({ role, points }) => (role === "home" ? points : []));
  const byId = new Map(
    [...offers.map(({ point }) => point), ...own].map((each) => [each.id, each]),
  );
  const all = sortedPoints([...byId.values()]);
  const idsOf = (points: readonly Point[]): readonly string[] => points.map(({ id }) => id);
  const expired = idsOf(expiredPoints(all, policy, nowMs));
  const spared = idsOf(sparedPoints(all));
  const rankOf = ({ id, release }: Point): number => spared.indexOf(id) + Number(release !== 0);
  return offers
    .filter(({ point }) => !expired.includes(point.id))
    .map((each) => ({ ...each, isSpared: spared.includes(each.point.id) }))
    .sort(
      (left, right) =>
        // A difference can bring the base that another source lacks.
        Number(left.bases.length === 0) - Number(right.bases.length === 0) ||
        rankOf(right.point) - rankOf(left.point) ||
        right.point.takenMs - left.point.takenMs,
    );
}

/** The home and its standby get a common point within a minute, unless no new ones are taken. */
export function awaitsBase(
  { bases, source }: PointCopy<PointListing>,
  policy: HistoryPolicy,
): boolean {
  return bases.length === 0 && source.role !== "former" && policy.keepMs > 0;
}

function supplies(source: PointListing, target: PointListing): boolean {
  return source.role === "home" ? target.role === "standby" : target.role === "home";
}

function offersOf<Pool extends PointListing>(
  source: Pool,
  target: Pool,
  losses: readonly DataLoss[],
): readonly Omit<PointCopy<Pool>, "isSpared">[] {
  const present = new Map(target.points.map(({ id, names }) => [id, names.join()]));
  const points = source.points.filter(({ names }) => names.length > 0);
  const common = points.filter(({ id, names }) => present.get(id) === names.join());
  return points
    .filter((point) => missingNames(point, target.points).length > 0)
    .map((point) => ({ point, source, target, bases: bySimilarity(point, common, losses) }));
}

/** A rewind or a restore replaces every file, so a difference across one can be as large as the data. */
function bySimilarity(
  point: Point,
  bases: readonly Point[],
  losses: readonly DataLoss[],
): readonly Point[] {
  const replacedMs = losses.flatMap(({ cause, toMs }) => (cause === "failover" ? [] : toMs));
  const replacementsBefore = ({ takenMs }: Point): number =>
    replacedMs.filter((ms) => ms <= takenMs).length;
  const replacementsTo = (base: Point): number =>
    Math.abs(replacementsBefore(base) - replacementsBefore(point));
  const distanceTo = ({ takenMs }: Point): number => Math.abs(takenMs - point.takenMs);
  return bases.toSorted(
    (left, right) =>
      replacementsTo(left) - replacementsTo(right) || distanceTo(left) - distanceTo(right),
  );
}
