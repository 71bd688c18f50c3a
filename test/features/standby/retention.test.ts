import test from "ava";
import { historySpace, needsThinning } from "../../../src/features/standby/core/budget.ts";
import { MAX_POINTS, pointId } from "../../../src/features/standby/core/points.ts";
import {
  expiredPoints,
  leastNeededPoint,
  sparePoint,
  withSeries,
} from "../../../src/features/standby/core/retention.ts";
import { makePoint, type Point } from "../../../src/model/generated/types.ts";

const [MINUTE, HOUR, DAY, GIB] = [60_000, 3_600_000, 86_400_000, 2 ** 30];
const WEEK = { keepMs: 7 * DAY, budgetBytes: 0, mayShorten: true };

function point(takenMs: number, rest: Partial<Point> = {}): Point {
  return makePoint({ id: pointId(takenMs, rest.release), takenMs, keepMs: 7 * DAY, ...rest });
}

function kept(
  points: readonly Point[],
  policy = WEEK,
  nowMs = points.at(-1)!.takenMs,
): readonly Point[] {
  const expired = expiredPoints(points, policy, nowMs);
  return points.filter((each) => !expired.includes(each));
}

function without(points: readonly Point[], deleted: Point | undefined): readonly Point[] {
  return points.filter((each) => each !== deleted);
}

test("retention: keeps each minute for an hour, each hour for a day, and each day for a week", (t) => {
  let points: readonly Point[] = [];
  const nowMs = 9.3 * DAY;
  for (let ms = 7_000; ms < nowMs; ms += MINUTE + 500) points = kept([...points, point(ms)]);

  for (let ageMs = 0; ageMs <= 7 * DAY; ageMs += 7 * MINUTE) {
    const periodMs = ageMs < HOUR ? 0 : ageMs < 23 * HOUR ? HOUR : DAY;
    t.true(
      nowMs - ageMs - points.findLast(({ takenMs }) => takenMs <= nowMs - ageMs)!.takenMs <
        periodMs + 2 * MINUTE,
      `${ageMs}`,
    );
  }
  t.true(points.length <= 95);
  t.true(points[0]!.takenMs > nowMs - 8 * DAY);
});

test("retention: data that was unchanged for a month keeps its point after a mistake", (t) => {
  const points = [point(HOUR), point(30 * DAY)];
  t.deepEqual(kept(points, WEEK, 36 * DAY), points);
  t.deepEqual(kept(points, WEEK, 38 * DAY), [points[1]]);
});

for (const isGood of [false, true]) {
  test(`retention: a deployer's ${isGood ? "successful" : "failed"} releases do not push out the point before them`, (t) => {
    const admins = point(HOUR, { release: 1, isGood: true });
    const good = point(DAY + 1, { release: 2, isGood: true, isDelegated: true });
    let points: readonly Point[] = [admins, good];
    for (let release = 3; release < 1_000; release++)
      points = kept([
        ...points,
        withSeries(points, point(DAY + release * 9_000, { release, isGood, isDelegated: true })),
      ]);
    t.true(points.includes(admins) && points.length < MAX_POINTS / 4);
    t.true(kept(points, { ...WEEK, keepMs: 0, mayShorten: false }).includes(good));
    t.deepEqual(kept(points, { ...WEEK, keepMs: 0 }), []);

    while (points.length > 1) points = without(points, leastNeededPoint(points));
    t.deepEqual(points, [good]);
  });
}

test("budget: room for ten points reaches back for hours, and the release's point goes last", (t) => {
  const release = point(1, { release: 4, isGood: true });
  let points: readonly Point[] = [release];
  for (let ms = MINUTE; ms <= 5 * HOUR; ms += MINUTE) {
    points = [...points, point(ms)];
    if (points.length > 10) points = without(points, sparePoint(points));
  }
  t.true(points[1]!.takenMs < 3 * HOUR && points.at(-2)!.takenMs >= 5 * HOUR - 2 * MINUTE);

  while (sparePoint(points)) points = without(points, sparePoint(points));
  t.deepEqual(points, [release, point(5 * HOUR)]);
  t.deepEqual(leastNeededPoint(points), point(5 * HOUR));
});

test("budget: a dropped table does not count as history, and a small disk lowers the limit", (t) => {
  const points = [point(1, { dataBytes: 20 * GIB })];
  const usage = {
    usedBytes: 24 * GIB,
    dataBytes: GIB,
    host: { sizeBytes: 500 * GIB, freeBytes: 400 * GIB },
  };
  t.deepEqual(historySpace(points, usage, 0), { bytes: 4 * GIB, budgetBytes: 20 * GIB });
  t.true(needsThinning(historySpace(points, usage, 4 * GIB), 0));
  t.true(
    needsThinning(
      historySpace(points, { ...usage, host: { ...usage.host, freeBytes: 3 * GIB } }, 0),
      0,
    ),
  );
});
