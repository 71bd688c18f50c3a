import test from "ava";
import { roomForPoint } from "../../../src/features/standby/core/budget.ts";
import { missingCopies } from "../../../src/features/standby/core/point-copies.ts";
import { pointId } from "../../../src/features/standby/core/points.ts";
import { makePoint, type DataLoss, type Point } from "../../../src/model/generated/types.ts";

const GIB = 2 ** 30;
const POLICY = { keepMs: 3_600_000, budgetBytes: 0, mayShorten: true };

function pointOf(minute: number, release = 0, isGood = false): Point {
  const takenMs = minute * 60_000;
  return makePoint({ id: pointId(takenMs, release), takenMs, release, isGood, names: ["db"] });
}

test("point copies: the last good point is first, then releases, then the newest, and none that has expired", (t) => {
  const points = [
    pointOf(1, 1),
    pointOf(50, 2),
    pointOf(60, 3, true),
    pointOf(70),
    pointOf(80, 4),
    pointOf(90),
    pointOf(99),
  ];
  const pools = [
    { role: "home", points },
    { role: "standby", points: points.slice(-1) },
  ] as const;

  const copies = missingCopies(pools, { policy: POLICY, losses: [] }, 100 * 60_000, () => true);

  t.deepEqual(
    copies.map(({ point }) => point.takenMs / 60_000),
    [60, 80, 50, 90, 70],
  );
});

test("point copies: the point before a rewind is not sent as its difference from one after it", (t) => {
  const [earlier, before, after] = [pointOf(70), pointOf(79), pointOf(81)];
  const pools = [
    { role: "home", points: [earlier, before, after] },
    { role: "standby", points: [earlier, after] },
  ] as const;
  const baseAfter = (cause: DataLoss["cause"]): Point | undefined => {
    const losses = [{ cause, fromMs: 0, toMs: 80 * 60_000 }];
    return missingCopies(pools, { policy: POLICY, losses }, 100 * 60_000, () => true)[0]?.bases[0];
  };

  const causes = ["rewind", "restore", "failover"] as const;
  t.deepEqual(causes.map(baseAfter), [earlier, earlier, after]);
});

test("point copies: only a spared point may exceed the budget, and none half of the host's free space", (t) => {
  const usage = {
    usedBytes: 2 * GIB,
    dataBytes: GIB,
    host: { sizeBytes: 100 * GIB, freeBytes: 10 * GIB },
  };
  const roomOf = (isSpared: boolean, dataBytes = 0): number =>
    roomForPoint([pointOf(2)], usage, 0, { point: { ...pointOf(1), dataBytes }, isSpared }) / GIB;

  t.is(roomOf(false).toFixed(6), "0.700000");
  t.deepEqual([roomOf(true), roomOf(false, 1000 * GIB)], [4, 4]);
});

test("point copies: only a small point may take the last 15 % of the budget", (t) => {
  const host = { sizeBytes: 100 * GIB, freeBytes: 50 * GIB };
  const roomAt = (usedBytes: number): number =>
    roomForPoint([pointOf(2)], { usedBytes, dataBytes: 0, host }, 100, {
      point: pointOf(1),
      isSpared: false,
    });

  t.deepEqual([0, 50, 80, 90].map(roomAt), [85, 35, 15, 10]);
});
