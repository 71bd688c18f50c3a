import test from "ava";
import { Compaction, type CompactionLimits } from "../../../src/raft/disk/compaction.ts";
import type { Entry } from "../../../src/raft/core/messages.ts";

const LIMITS: CompactionLimits = {
  snapshotInterval: 100,
  snapshotBytes: 10_000_000,
  keptEntries: 20,
  keptBytes: 100_000,
};

/** Builds entries `from` to `to`, each of size `bytes` including the header. */
const entries = (from: number, to: number, bytes = 100): Entry[] =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    index: from + at,
    term: 1,
    type: "normal",
    data: new Uint8Array(bytes - 16),
  }));

function applyEach(compaction: Compaction, list: readonly Entry[]): void {
  for (const entry of list) compaction.applied([entry]);
}

test("compaction: snapshotInterval triggers a snapshot, and keptEntries are retained", (t) => {
  const compaction = new Compaction(LIMITS);
  applyEach(compaction, entries(1, 100));
  t.false(compaction.isDue(0, 99));
  t.true(compaction.isDue(0, 100));
  t.false(compaction.isDue(1, 100));
  t.is(compaction.dropUpTo(100), 80);
});

test("compaction: snapshotBytes triggers a snapshot regardless of the entry count", (t) => {
  const compaction = new Compaction({ ...LIMITS, snapshotBytes: 50_000 });
  applyEach(compaction, entries(1, 4, 10_000));
  t.false(compaction.isDue(0, 4));
  applyEach(compaction, entries(5, 5, 10_000));
  t.true(compaction.isDue(0, 5));
  compaction.snapshotStarted();
  applyEach(compaction, entries(6, 6, 10_000));
  t.false(compaction.isDue(5, 6), "bytes count from the snapshot on");
});

test("compaction: the tail for slow followers is bounded by bytes too", (t) => {
  const compaction = new Compaction(LIMITS);
  applyEach(compaction, entries(1, 50, 20_000));
  t.is(compaction.dropUpTo(50), 45, "five entries are 100,000 bytes");
});

test("compaction: with an interval of 0, only the byte threshold applies", (t) => {
  const compaction = new Compaction({ ...LIMITS, snapshotInterval: 0, snapshotBytes: 5000 });
  applyEach(compaction, entries(1, 49));
  t.false(compaction.isDue(0, 49));
  applyEach(compaction, entries(50, 50));
  t.true(compaction.isDue(0, 50));
});

test("compaction: a large snapshot is rewritten only after the log has grown by its size", (t) => {
  const compaction = new Compaction(LIMITS);
  compaction.snapshotStored(2_000_000);
  applyEach(compaction, entries(1, 199, 10_000));
  t.false(compaction.isDue(0, 199));
  applyEach(compaction, entries(200, 200, 10_000));
  t.true(compaction.isDue(0, 200));
});

test("compaction: pinned entries are retained up to a byte limit", (t) => {
  const compaction = new Compaction(LIMITS);
  applyEach(compaction, entries(1, 1000));
  const release = compaction.pin(300);
  t.is(compaction.dropUpTo(1000), 300);
  applyEach(compaction, entries(1001, 6000));
  t.is(compaction.dropUpTo(6000), 2000, "at most 400,000 bytes are pinned");
  const releaseLater = compaction.pin(5500);
  release();
  t.is(compaction.dropUpTo(6000), 5500);
  releaseLater();
  t.is(compaction.dropUpTo(6000), 5980);
});

test("compaction: limits can change at runtime", (t) => {
  const compaction = new Compaction(LIMITS);
  applyEach(compaction, entries(1, 50));
  t.false(compaction.isDue(0, 50));
  compaction.limits = { ...LIMITS, snapshotInterval: 50, keptEntries: 3 };
  t.true(compaction.isDue(0, 50));
  t.is(compaction.dropUpTo(50), 47);
});

test("compaction: byte accounting stays accurate when checkpoints are thinned out", (t) => {
  const compaction = new Compaction({ ...LIMITS, keptEntries: 1_000_000 });
  applyEach(compaction, entries(1, 50_000));
  const drop = compaction.dropUpTo(50_000);
  t.true(drop <= 49_000 && drop >= 48_900, `${drop}`);
});
