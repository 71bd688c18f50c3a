import test from "ava";
import {
  canReceive,
  keptOnStandby,
  nextSnapshot,
  snapshotToPromote,
} from "../../../src/features/standby/core/snapshots.ts";
import {
  HOME,
  LEAN,
  hasSurplus,
  shouldGrow,
  isCritical,
  isLow,
  leastSizeFor,
  plannedSize,
} from "../../../src/features/standby/core/space.ts";

const GIB = 2 ** 30;
const LARGE_DISK = { sizeBytes: 1e13, freeBytes: 1e13 };

test("snapshots: a later round wins, whatever the leaders' clocks say", (t) => {
  t.is(nextSnapshot("", 900.5), "1-900");
  t.is(nextSnapshot("9-900", 100), "10-100");
  t.is(snapshotToPromote(["9-900", "10-100"], "9-900"), "10-100");
});

test("snapshots: an abandoned attempt at the recorded round, or an earlier one, is never promoted", (t) => {
  t.is(snapshotToPromote(["4-400", "5-500", "5-600"], "5-500"), "5-500");
  t.is(snapshotToPromote(["4-400", "5-600"], "5-500"), undefined);
  t.is(snapshotToPromote(["1-100"], ""), undefined);
});

test("snapshots: a late order of a former leader keeps what its successor has recorded", (t) => {
  t.deepEqual(keptOnStandby(["3-300", "4-400", "4-450", "5-500"], "4-400"), ["4-400", "5-500"]);
});

test("snapshots: a pool that was promoted, lacks the base or is ahead of the record receives nothing", (t) => {
  t.true(canReceive({ snapshots: ["4-400", "5-500"], hasVolumes: false }, "4-400"));
  t.false(canReceive({ snapshots: ["4-400"], hasVolumes: true }, "4-400"));
  t.false(canReceive({ snapshots: ["3-300"], hasVolumes: false }, "4-400"));
  t.false(canReceive({ snapshots: ["900-900"], hasVolumes: false }, ""));
});

test("space: a pool that has just grown is not low, and the smallest one can take a snapshot", (t) => {
  for (const dataBytes of [0, GIB, 3.4 * GIB, 7 * GIB, 1000 * GIB]) {
    const [sizeBytes, least] = [plannedSize(0, dataBytes, LARGE_DISK), leastSizeFor(dataBytes)];
    t.false(isLow({ sizeBytes, freeBytes: sizeBytes - dataBytes }));
    t.false(isCritical({ sizeBytes: least, freeBytes: least - dataBytes }));
  }
});

test("space: a pool that has just been resized neither grows nor shrinks", (t) => {
  for (const demand of [HOME, LEAN, { ...HOME, minBytes: 5e9 }, { ...HOME, burstBytes: 8 * GIB }])
    for (const dataBytes of [0, GIB, 3.4 * GIB, 7 * GIB, 1000 * GIB]) {
      const sizeBytes = plannedSize(0, dataBytes, LARGE_DISK, demand);
      const space = { sizeBytes, freeBytes: sizeBytes - dataBytes };
      t.false(shouldGrow(space, demand) || hasSurplus(space, demand));
    }
});

test("space: a standby's pool also takes a small step, if new data needs it", (t) => {
  const least = leastSizeFor(GIB);

  t.is(plannedSize(least - 2 ** 20, GIB, LARGE_DISK, LEAN), least);
});

test("space: a growth never shrinks a pool, and leaves the host its reserve", (t) => {
  t.is(plannedSize(10 * GIB, GIB, LARGE_DISK), 10 * GIB);
  t.is(plannedSize(10 * GIB, 9 * GIB, { sizeBytes: 100 * GIB, freeBytes: 3 * GIB }), 12 * GIB);
  t.is(plannedSize(10 * GIB, 9 * GIB, { sizeBytes: 100 * GIB, freeBytes: GIB / 2 }), 10 * GIB);
});
