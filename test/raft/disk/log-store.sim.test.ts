import test, { type ExecutionContext } from "ava";
import * as fc from "fast-check";
import { errorCodeOf, messageOf } from "../../../src/base/errors.ts";
import type { Entry } from "../../../src/raft/core/messages.ts";
import type { Write } from "../../../src/raft/core/ready.ts";
import { mergeWrites } from "../../../src/raft/disk/log-store.ts";
import { seal } from "../../../src/raft/disk/records.ts";
import { CALM_DISK } from "../../simulator/disk.ts";
import { holds } from "../../support/properties.ts";
import {
  entry,
  write,
  hardState,
  snapshotAt,
  LogStoreFixture,
  fill,
} from "../support/log-store-fixture.ts";

test.serial("LogStore: synced writes survive a power failure", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fixture.write(write({ entries: [entry(1, 1), entry(2, 1)], hardState: hardState(1, 1) }));
  await fixture.write(write({ entries: [entry(3, 2)], hardState: hardState(2, 3) }));

  await fixture.open();

  t.deepEqual(fixture.store.hardState, { term: 2, vote: 7n, commitIndex: 3 });
  t.is(fixture.store.identity?.raftId, 7n);
  const { entries } = fixture.store.takeLog();
  t.deepEqual(entries, [entry(1, 1), entry(2, 1), entry(3, 2)]);
});

test.serial("LogStore: entries recovered on open survive a later power failure", async (t) => {
  let found = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const fixture = await LogStoreFixture.fresh(seed);
    fixture.disk.options = { ...CALM_DISK, syncsOnOpen: false };
    await fixture.write(write({ entries: [entry(1, 1)], hardState: hardState(1, 1) }));
    fixture.disk.fill();
    const written = fixture.write(write({ entries: [entry(2, 1)] }));
    await t.throwsAsync(written);
    await t.throwsAsync(fixture.reopen(), undefined, "opened on a full disk");
    fixture.disk.repair();
    await fixture.reopen();
    const { terms } = fixture;
    if (terms.includes("2@1")) found++;
    await fixture.open();
    t.is(fixture.terms, terms, `seed ${seed}`);
  }
  t.true(found > 0 && found < 20, `${found}`);
});

test.serial("LogStore: a conflicting entry replaces the tail of the log", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  const terms = [1, 2, 3, 4, 5].map((index) => entry(index, 1));
  await fixture.write(write({ entries: terms, hardState: hardState(1, 0) }));
  await fixture.write(write({ entries: [entry(6, 1)] }));
  await fixture.write(write({ entries: [entry(3, 2)], hardState: hardState(2, 0) }));
  await fixture.open();
  t.is(fixture.terms, "1@1 2@1 3@2");
});

test.serial("LogStore: several writes are merged into one equivalent batch", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  const before = fixture.sim.nowMs;
  await fixture.write(
    write({ entries: [entry(1, 1), entry(2, 1)], hardState: hardState(1, 0) }),
    write({ entries: [entry(2, 2), entry(3, 2)], hardState: hardState(2, 0) }),
    write({ entries: [entry(3, 3)], hardState: hardState(3, 1), mustSync: false }),
  );
  t.true(fixture.sim.nowMs - before <= fixture.disk.options.syncMs);
  await fixture.open();
  t.is(fixture.terms, "1@1 2@2 3@3");
  t.is(fixture.store.hardState.term, 3);
});

test.serial("LogStore: saving a snapshot drops the entries up to compactTo", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  for (let index = 1; index <= 10; index++) {
    await fixture.write(write({ entries: [entry(index, 1)], hardState: hardState(1, index) }));
  }
  await fixture.run(fixture.store.saveSnapshot(snapshotAt(9, 1), { term: 1, index: 6 }));

  await fixture.open();

  const log = fixture.store.takeLog();
  t.is(log.compacted.index, 6);
  t.deepEqual(log.snapshot, { index: 9, term: 1, conf: { voters: [1n, 1n << 62n] } });
  t.deepEqual(
    log.entries.map(({ index }) => index),
    [7, 8, 9, 10],
  );
  t.deepEqual(await fixture.snapshot(), snapshotAt(9, 1));
  t.false([...fixture.disk.contents.keys()].some((key) => key.includes("0000000000000006")));
});

test.serial("LogStore: saving a snapshot raises the stored commit index", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fixture.write(write({ entries: [entry(1, 1), entry(2, 1)], hardState: hardState(1, 0) }));
  await fixture.run(fixture.store.saveSnapshot(snapshotAt(2, 1), { term: 1, index: 1 }));
  await fixture.open();
  t.is(fixture.store.hardState.commitIndex, 2);
});

test.serial("LogStore: a leader's snapshot replaces the log and older snapshots", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  const entries = Array.from({ length: 30 }, (_, at) => entry(at + 1, 1));
  await fixture.write(write({ entries, hardState: hardState(1, 0) }));
  await fixture.run(fixture.store.saveSnapshot(snapshotAt(1, 1), { term: 1, index: 1 }));
  await fixture.write(write({ snapshot: snapshotAt(20, 3), hardState: hardState(3, 20) }));
  await fixture.run(fixture.store.saveSnapshot(snapshotAt(15, 3), { term: 3, index: 14 }));
  await fixture.open();
  t.is(fixture.terms, "", "entries 21 to 30 were an older leader's");
  t.deepEqual(await fixture.snapshot(), snapshotAt(20, 3));
  t.is(fixture.chunkKeys.length, 1);
});

test.serial("LogStore: cannot be initialised twice", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  const error = await t.throwsAsync(
    fixture.run(fixture.store.initialise({ identity: { raftId: 8n, introduced: [] } })),
  );
  t.is(errorCodeOf(error), "alreadyExists");
});

const CORRUPTION_CASES = [
  ["raft/identity", /the member's identity: its checksum/],
  ["raft/hard-state", /the hard state: its checksum/],
  ["raft/compacted", /the compaction mark: its checksum/],
  ["raft/snapshot-meta", /the snapshot metadata: its checksum/],
  ["raft/snapshot-place", /the snapshot location: its checksum/],
  ["raft/format", /the format version: its checksum/],
  ["raft/log/0000000000000004", /entries from 4, record [12]/],
] as const;

for (const [key, problem] of CORRUPTION_CASES) {
  test.serial(`LogStore: a corrupt ${key} is reported with the record and a remedy`, async (t) => {
    for (const fault of ["rot", "tear"] as const) {
      const fixture = await LogStoreFixture.fresh();
      await fill(fixture);
      fixture.disk[fault](key);
      await assertDataLoss(
        t,
        fixture,
        fault === "rot" ? problem : /damaged|is truncated|it is empty/,
      );
    }
  });
}

test.serial("LogStore: a missing batch is detected", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fill(fixture);
  const key = "raft/log/0000000000000005";
  await fixture.run(fixture.storage.batch([{ type: "del", key }], { sync: true }));
  await assertDataLoss(t, fixture, /entries 5 to 5: they are missing/);
});

test.serial("LogStore: missing committed entries at the end are detected", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fill(fixture);
  const key = "raft/log/0000000000000006";
  await fixture.run(fixture.storage.batch([{ type: "del", key }], { sync: true }));
  await assertDataLoss(t, fixture, /entries 6 to 6: they were committed and are missing/);
});

async function assertDataLoss(
  t: ExecutionContext,
  fixture: LogStoreFixture,
  problem: RegExp,
): Promise<void> {
  const error = await t.throwsAsync(fixture.open());
  t.is(errorCodeOf(error), "dataLoss");
  t.regex(messageOf(error), problem);
  t.regex(messageOf(error), /join again/);
}

test.serial("LogStore: matches an array-based model for any sequence of writes", async (t) => {
  await holds(
    t,
    fc.property(scripts(12), async (script) => {
      const fixture = await LogStoreFixture.fresh();
      const expected = await replay(fixture, script);
      await fixture.open();
      t.is(fixture.terms, expected);
    }),
    40,
  );
});

const scripts = (maxLength: number): fc.Arbitrary<readonly Step[]> =>
  fc.array(
    fc.record({
      back: fc.nat({ max: 4 }),
      count: fc.nat({ max: 4 }),
      snapshot: fc.boolean(),
      compact: fc.nat({ max: 3 }),
      together: fc.boolean(),
    }),
    { minLength: 1, maxLength },
  );

interface Step {
  readonly back: number;
  readonly count: number;
  readonly snapshot: boolean;
  readonly compact: number;
  readonly together: boolean;
}

async function replay(fixture: LogStoreFixture, script: readonly Step[]): Promise<string> {
  let list: Entry[] = [];
  let base = 0;
  let pending: Write[] = [];
  for (const [at, step] of script.entries()) {
    const term = at + 1;
    const last = base + list.length;
    const from = Math.max(base + 1, last + 1 - step.back);
    const fresh = Array.from({ length: step.count }, (_, i) => entry(from + i, term));
    if (step.snapshot && at % 3 === 2) {
      base = last + 5;
      list = [];
      pending.push(write({ snapshot: snapshotAt(base, term), hardState: hardState(term, base) }));
    } else if (fresh.length > 0) {
      list = [...list.filter(({ index }) => index < from), ...fresh];
      pending.push(write({ entries: fresh, hardState: hardState(term, base) }));
    }
    if (step.together) continue;
    await fixture.write(...pending);
    pending = [];
    if (step.compact > 0 && list.length > step.compact) {
      const lastCompacted = list[step.compact - 1]!;
      await fixture.run(
        fixture.store.saveSnapshot(
          snapshotAt(lastCompacted.index, lastCompacted.term),
          lastCompacted,
        ),
      );
      base = lastCompacted.index;
      list = list.slice(step.compact);
    }
  }
  await fixture.write(...pending);
  return list.map(({ index, term }) => `${index}@${term}`).join(" ");
}

test.serial(
  "LogStore: corrupting any record either throws dataLoss or changes nothing",
  async (t) => {
    await holds(
      t,
      fc.property(
        scripts(8),
        fc.nat(),
        fc.constantFrom("rot", "tear", "damage"),
        async (script, keyIndex, fault) => {
          const fixture = await LogStoreFixture.fresh();
          await replay(fixture, script);
          await fixture.open();
          const before = await stateOf(fixture);
          const keys = [...fixture.disk.contents.keys()];
          const key = keys[keyIndex % keys.length] ?? "";
          fixture.disk[fault](key);
          try {
            await fixture.open();
            t.deepEqual(await stateOf(fixture), before, `${fault} of ${key}`);
          } catch (error) {
            t.is(errorCodeOf(error), "dataLoss", `${fault} of ${key}: ${messageOf(error)}`);
          }
        },
      ),
      150,
    );
  },
);

async function stateOf(fixture: LogStoreFixture): Promise<unknown> {
  const { hardState, identity } = fixture.store;
  return [hardState, identity, fixture.store.peekLog(), await fixture.snapshot()];
}

test.serial(
  "LogStore: a lost batch is detected even if it leaves no gap in the indexes",
  async (t) => {
    const fixture = await LogStoreFixture.fresh();
    const first = [1, 2, 3, 4, 5].map((index) => entry(index, 1));
    await fixture.write(write({ entries: first, hardState: hardState(1, 0) }));
    await fixture.write(write({ entries: [entry(3, 2)], hardState: hardState(2, 0) }));
    await fixture.write(write({ entries: [entry(4, 2)] }));
    // As if the batch at 3 had been dropped from LevelDB's own log.
    const key = "raft/log/0000000000000003";
    await fixture.run(fixture.storage.batch([{ type: "del", key }], { sync: true }));
    await assertDataLoss(
      t,
      fixture,
      /entry 3: it has term 1, but .* expects term 2: a batch is missing/,
    );
  },
);

test.serial(
  "LogStore: rejects a missing identity, a missing hard state and a newer format",
  async (t) => {
    for (const [key, problem] of [
      ["raft/identity", /the member's identity: it is missing, but the store contains raft\//],
      ["raft/hard-state", /the hard state .*: it is missing/],
    ] as const) {
      const fixture = await LogStoreFixture.fresh();
      await fixture.run(fixture.storage.batch([{ type: "del", key }], { sync: true }));
      await assertDataLoss(t, fixture, problem);
    }
    const fixture = await LogStoreFixture.fresh();
    const newer = {
      type: "put",
      key: "raft/format",
      value: seal(new Uint8Array(8).fill(1)),
    } as const;
    await fixture.run(fixture.storage.batch([newer], { sync: true }));
    const error = await t.throwsAsync(fixture.open());
    t.regex(messageOf(error), /has format \d+, but this version supports only up to \d/);
  },
);

test("mergeWrites: a snapshot discards earlier entries", (t) => {
  const merged = mergeWrites([
    write({ entries: [entry(1, 1)] }),
    write({ snapshot: snapshotAt(9, 2), entries: [entry(10, 2)] }),
  ]);
  t.deepEqual(
    merged.entries.map(({ index }) => index),
    [10],
  );
});
