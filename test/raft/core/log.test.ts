import test from "ava";
import * as fc from "fast-check";
import { RaftLog } from "../../../src/raft/core/log.ts";
import type { Entry, Snapshot } from "../../../src/raft/core/messages.ts";
import { holds } from "../../support/properties.ts";
import { EMPTY_LOG } from "../../../compat/raft/core/log.ts";

const entry = (index: number, term: number, size = 1): Entry => ({
  index,
  term,
  type: "normal",
  data: new Uint8Array(size),
});

/** Builds a durable log with one entry per given term, starting at index 1. */
function logOf(...terms: number[]): RaftLog {
  const entries = terms.map((term, at) => entry(at + 1, term));
  return new RaftLog({ ...EMPTY_LOG, entries });
}

const terms = (log: RaftLog): (number | undefined)[] =>
  Array.from({ length: log.lastIndex }, (_, at) => log.termAt(at + 1));

const snapshotAt = (index: number, term: number): Snapshot => ({
  index,
  term,
  conf: { voters: [1n] },
  data: new Uint8Array(0),
});

test("maybeAppend: rejects entries if the previous entry does not match", (t) => {
  const log = logOf(1, 1);
  t.is(log.maybeAppend({ index: 2, term: 2 }, [entry(3, 2)]), undefined);
  t.is(log.maybeAppend({ index: 5, term: 1 }, [entry(6, 2)]), undefined);
  t.deepEqual(terms(log), [1, 1]);
});

test("maybeAppend: truncates at the first conflict", (t) => {
  const log = logOf(1, 1, 2, 2);
  t.is(log.maybeAppend({ index: 1, term: 1 }, [entry(2, 1), entry(3, 3)]), 3);
  t.deepEqual(terms(log), [1, 1, 3]);
});

test("maybeAppend: a late duplicate of a prefix does not shorten the log", (t) => {
  const log = logOf(1, 1, 2, 2);
  t.is(log.maybeAppend({ index: 1, term: 1 }, [entry(2, 1)]), 2);
  t.deepEqual(terms(log), [1, 1, 2, 2]);
});

test("maybeAppend: a conflict with a committed entry throws", (t) => {
  const log = logOf(1, 1);
  log.commitTo(2);
  t.throws(() => log.maybeAppend({ index: 0, term: 0 }, [entry(1, 1), entry(2, 2)]), {
    message: /entry 2 is committed/,
  });
});

test("maybeAppend: matches an array-based model across leader changes", async (t) => {
  const script = fc.array(
    fc.record({ at: fc.nat({ max: 6 }), terms: fc.array(fc.nat({ max: 2 }), { maxLength: 4 }) }),
    { maxLength: 20 },
  );
  await holds(
    t,
    fc.property(script, (steps) => {
      const log = logOf();
      let list: number[] = [];
      for (const { at, terms: added } of steps) {
        // Terms never decrease, and each leader appends after a matching entry.
        const index = Math.min(at, list.length);
        const previous = { index, term: index === 0 ? 0 : (list[index - 1] ?? 0) };
        const fresh = added.map((term) => previous.term + term + 1).sort((a, b) => a - b);
        const conflict = fresh.findIndex((term, i) => list[index + i] !== term);
        if (conflict >= 0) list = [...list.slice(0, index + conflict), ...fresh.slice(conflict)];
        log.maybeAppend(
          previous,
          fresh.map((term, i) => entry(index + 1 + i, term)),
        );
        if (JSON.stringify(terms(log)) !== JSON.stringify(list)) return false;
      }
      return true;
    }),
  );
});

test("commitTo: ignores a lower index and throws beyond the last entry", (t) => {
  const log = logOf(1, 1, 1);
  log.commitTo(2);
  log.commitTo(1);
  t.is(log.commitIndex, 2);
  t.throws(() => log.commitTo(4), { message: /lost entries that it had acknowledged/ });
});

test("nextCommitted: returns only durable entries, each once", (t) => {
  const log = logOf(1);
  log.append([entry(2, 1), entry(3, 1)]);
  log.commitTo(3);
  t.deepEqual(
    log.nextCommitted(1000).map(({ index }) => index),
    [1],
  );
  t.deepEqual(log.nextCommitted(1000), []);

  log.nextUnstable();
  log.stableTo({ index: 2, term: 1 });
  t.deepEqual(
    log.nextCommitted(1000).map(({ index }) => index),
    [2],
  );
});

test("nextCommitted: respects the byte limit but returns at least one entry", (t) => {
  const log = new RaftLog({
    ...EMPTY_LOG,
    entries: [entry(1, 1, 100), entry(2, 1, 100), entry(3, 1, 100)],
    commitIndex: 3,
  });
  t.is(log.nextCommitted(10).length, 1);
  t.is(log.nextCommitted(250).length, 2);
});

test("stableTo: entries overwritten during a write stay unstable", (t) => {
  const log = logOf(1);
  log.maybeAppend({ index: 1, term: 1 }, [entry(2, 2), entry(3, 2)]);
  log.nextUnstable();
  log.maybeAppend({ index: 1, term: 1 }, [entry(2, 3)]);
  log.stableTo({ index: 3, term: 2 });
  t.is(log.stableIndex, 1);
  log.stableTo({ index: 2, term: 3 });
  t.is(log.stableIndex, 1, "not yet handed to the disk");
  t.deepEqual(
    log.nextUnstable().entries.map(({ index, term }) => [index, term]),
    [[2, 3]],
  );
  log.stableTo({ index: 2, term: 3 });
  t.is(log.stableIndex, 2);
});

test("maybeAppend: overwriting durable entries lowers the stable index", (t) => {
  const log = logOf(1, 1, 1);
  log.maybeAppend({ index: 1, term: 1 }, [entry(2, 2), entry(3, 2)]);
  t.is(log.stableIndex, 1);
  log.commitTo(3);
  t.deepEqual(
    log.nextCommitted(1000).map(({ index }) => index),
    [1],
  );
  t.false(log.hasCommitted);
});

test("findConflictByTerm: skips whole terms and returns term 0 for compacted entries", (t) => {
  const log = logOf(1, 1, 3, 3, 3);
  t.deepEqual(log.findConflictByTerm(5, 2), { index: 2, term: 1 });
  t.deepEqual(log.findConflictByTerm(5, 3), { index: 5, term: 3 });
  t.deepEqual(log.findConflictByTerm(5, 0), { index: 0, term: 0 });
  log.commitTo(4);
  log.nextCommitted(1000);
  log.appliedTo(4);
  log.compact(snapshotAt(4, 3), 3);
  t.deepEqual(log.findConflictByTerm(5, 2), { index: 2, term: 0 });
});

test("restore: replaces the log and pauses applying until the snapshot is restored", (t) => {
  const log = logOf(1, 1);
  log.restore(snapshotAt(10, 4));
  log.append([entry(11, 4)]);
  log.commitTo(11);
  t.is(log.commitIndex, 11);
  t.false(log.hasCommitted);
  const { snapshot, entries } = log.nextUnstable();
  t.is(snapshot?.index, 10);
  t.is(entries.length, 1);

  log.restored(snapshotAt(10, 4));
  log.stableTo({ index: 11, term: 4 });
  t.is(log.appliedIndex, 10);
  t.deepEqual(
    log.nextCommitted(1000).map(({ index }) => index),
    [11],
  );
});

test("restored: an older snapshot does not end the wait for a newer one", (t) => {
  const log = logOf(1);
  log.restore(snapshotAt(5, 2));
  log.nextUnstable();
  log.restore(snapshotAt(9, 2));
  log.restored(snapshotAt(5, 2));
  t.true(log.restoring);
  t.is(log.nextUnstable().snapshot?.index, 9);
  log.restored(snapshotAt(9, 2));
  t.false(log.restoring);
});

test("compact: keeps the term of the last dropped entry for comparisons", (t) => {
  const log = logOf(1, 2, 3, 4);
  log.commitTo(4);
  log.nextCommitted(1000);
  log.appliedTo(4);
  log.compact(snapshotAt(4, 4), 2);
  t.is(log.firstIndex, 3);
  t.is(log.termAt(2), 2);
  t.is(log.termAt(1), undefined);
  t.is(log.snapshot?.index, 4);
});

test("RaftLog: rejects a commit index beyond the log and raises one below the snapshot", (t) => {
  t.throws(() => new RaftLog({ ...EMPTY_LOG, commitIndex: 3 }), { message: /beyond the last/ });
  const log = new RaftLog({
    snapshot: snapshotAt(7, 2),
    compacted: { index: 7, term: 2 },
    entries: [],
    commitIndex: 3,
  });
  t.is(log.commitIndex, 7);
});
