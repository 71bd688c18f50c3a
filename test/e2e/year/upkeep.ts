import { isWithin, reportedLosses } from "./costs.ts";
import { PREVIEW_PREFIX, VOLUMES, type Evidence, type HostFacts, type Survey } from "./evidence.ts";

/** The manual promises each minute's point for an hour, and those of five releases. */
const TIMED_POINT_MS = 3_600_000;
const RELEASE_POINTS = 5;
/** A host thins out its points above this share of their budget. */
const FILLED_SHARE = 0.85;
/** One is due each minute, but none during an outage. */
const NEWEST_POINT_MS = 300_000;
/** Half of the smallest host that people rent. */
const MAX_DAEMON_MIB = 512;
/** Problems whose subject is an old copy. */
const LEFTOVER = /superseded|replaced|(old|several) cop|failed over/i;

/** Returns the points that must last, unless they expire. A host may thin out a history that takes over half of its budget. */
export function promisedPoints({
  points,
  volumes,
}: Pick<Survey, "points" | "volumes">): Survey["points"] {
  const history = volumes.find(({ name }) => name === VOLUMES[0])?.history;
  const isThinned = !!history && 2 * history.bytes > history.budgetBytes;
  return isThinned ? points.filter(({ isRelease }) => isRelease).slice(-1) : points;
}

/** A new pool may thin out or decline the points that it copies, while a former pool still lists them for a while. */
export function doomedPoints(survey: Survey): Survey["points"] {
  const promised = promisedPoints(survey);
  const lastRelease = survey.points.findLast(({ isRelease }) => isRelease);
  return survey.points.filter(
    (each) =>
      (copiesPoints(survey) && !promised.includes(each)) ||
      (each.isAwaited && each !== lastRelease && !hasRoomForData(survey)),
  );
}

/** The difference across a rewind can be as large as the data. */
function hasRoomForData({ volumes }: Survey): boolean {
  const { history, copies = [] } = volumes.find(({ name }) => name === VOLUMES[0]) ?? {};
  const dataBytes = copies.find(({ role }) => role === "home")?.size?.bytes ?? 0;
  return !history || history.bytes + dataBytes <= FILLED_SHARE * history.budgetBytes;
}

function copiesPoints({ volumes }: Survey): boolean {
  return volumes.some(({ name, history }) => name === VOLUMES[0] && !!history?.awaited);
}

export function lostPoints(evidence: Evidence): readonly string[] {
  const { endMs } = evidence;
  const { points, volumes } = evidence.survey;
  const earlierPoints = promisedPoints({ points: evidence.earlierPoints, volumes });
  const releases = [...earlierPoints, ...points].filter(({ isRelease }) => isRelease);
  const latest = [...new Set(releases.map(({ atMs }) => atMs))]
    .toSorted((left, right) => left - right)
    .slice(-RELEASE_POINTS);
  // A point that had not reached the standby is lost with its writes.
  const failovers = reportedLosses(evidence, "failovers");
  const gone = earlierPoints
    .filter(({ atMs, isRelease }) =>
      isRelease ? latest.includes(atMs) : endMs - atMs < TIMED_POINT_MS,
    )
    .filter(({ atMs }) => !points.some((each) => each.atMs === atMs))
    .filter(({ atMs }) => !isWithin(failovers, { startMs: atMs, endMs: atMs }));
  if (gone.length > 0) return [`${gone.length} of ${earlierPoints.length} points are gone`];
  return points.some(({ atMs }) => endMs - atMs < NEWEST_POINT_MS)
    ? []
    : ["there is no recent point"];
}

/** Describes faults of the present state. Their texts stay the same for as long as they last. */
export function burdens(survey: Survey): readonly string[] {
  const { hosts, status, refusals } = survey;
  return [
    ...hosts
      .filter(({ daemonMiB }) => !(daemonMiB <= MAX_DAEMON_MIB))
      .map(({ name }) => `skeind on ${name} uses more than ${MAX_DAEMON_MIB} MiB`),
    ...hosts.flatMap((host) => unlisted(survey, host)),
    ...status.problems
      .filter(({ title }) => status.code !== 0 && LEFTOVER.test(title))
      .map(({ key }) => `a leftover fails status: ${key}`),
    ...survey.volumes
      .filter(({ name, standby }) => name.startsWith(PREVIEW_PREFIX) && standby)
      .map(({ name }) => `the preview's volume ${name} takes a pool`),
    ...refusals.map((text) => `a move is refused: ${text}`),
  ];
}

function unlisted(
  survey: Survey,
  { name: host, idlePools, volumes }: HostFacts,
): readonly string[] {
  const listed = survey.volumes.flatMap(({ name, copies, survivors }) =>
    [...copies, ...survivors]
      .filter(({ hostname }) => hostname === host)
      .map((copy) => ({ name, role: "", ...copy })),
  );
  // Every old pool has a database: the shop's, or one that `down -v` has kept of another project.
  const old = listed.filter(
    ({ name, role }) =>
      (name.startsWith(VOLUMES[0]) || name.includes("_data.replaced-")) && role !== "home",
  );
  // A former standby's pool stays until its points are copied, which `volume history` shows.
  const poolCount = old.length + (copiesPoints(survey) ? 1 : 0);
  return [
    ...volumes.filter((name) => !listed.some((each) => each.name === name)),
    ...(idlePools > poolCount ? ["a pool"] : []),
  ].map((what) => `volume ls omits ${what} on ${host}`);
}
