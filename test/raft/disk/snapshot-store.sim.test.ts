import test from "ava";
import { errorCodeOf, messageOf } from "../../../src/base/errors.ts";
import type { Snapshot } from "../../../src/raft/core/messages.ts";
import { seal } from "../../../src/raft/disk/records.ts";
import {
  entry,
  write,
  hardState,
  snapshotAt,
  LogStoreFixture,
  readAll,
  fill,
} from "../support/log-store-fixture.ts";

test.serial("LogStore: a corrupt snapshot chunk is detected on read", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fill(fixture);
  const [key = ""] = fixture.chunkKeys;
  fixture.disk.rot(key);
  const error = await t.throwsAsync(fixture.snapshot());
  t.is(errorCodeOf(error), "dataLoss");
  t.regex(messageOf(error), /chunk 1 of 1 of the snapshot: its checksum/);
});

/** Stages a snapshot of `size` bytes at `index`. */
async function stage(fixture: LogStoreFixture, index: number, size: number): Promise<Snapshot> {
  const writer = fixture.store.stage();
  const data = Uint8Array.from({ length: size }, (_, at) => (at * index) & 0xff);
  for (let at = 0; at < size; at += 100_000) {
    await fixture.run(writer.write(data.subarray(at, at + 100_000)));
  }
  const { conf } = snapshotAt(index, 1);
  const stored = await fixture.run(writer.finish());
  return { index, term: 1, conf, data: new Uint8Array(0), stored };
}

test.serial("LogStore: a saved multi-chunk snapshot survives a power failure", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fixture.write(write({ entries: [entry(1, 1), entry(2, 1)], hardState: hardState(1, 2) }));
  const local = await stage(fixture, 2, 650_000);
  t.true(await fixture.run(fixture.store.saveSnapshot(local, { term: 1, index: 2 })));
  await fixture.open();
  t.is((await fixture.snapshot())?.data.length, 650_000);
  t.is((await fixture.snapshot())?.data[3], 6);

  const fromLeader = await stage(fixture, 9, 300_000);
  await fixture.write(write({ snapshot: fromLeader, hardState: hardState(1, 9) }));
  await fixture.open();
  t.is((await fixture.snapshot())?.data.length, 300_000);
  t.is(fixture.chunkKeys.length, fromLeader.stored?.count ?? 0);
});

test.serial("LogStore: unused staged chunks are deleted", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fill(fixture);
  // The power fails before the snapshot is saved.
  await stage(fixture, 6, 300_000);
  t.true(fixture.chunkKeys.length > 1);
  await fixture.open();
  t.is(fixture.chunkKeys.length, 1);
  // The stored snapshot is newer.
  const old = await stage(fixture, 2, 300_000);
  t.false(await fixture.run(fixture.store.saveSnapshot(old, { term: 1, index: 2 })));
  t.is(fixture.chunkKeys.length, 1);
  // A second snapshot arrives before the first is stored.
  const [first, second] = [await stage(fixture, 20, 300_000), await stage(fixture, 30, 300_000)];
  await fixture.write(write({ snapshot: first }), write({ snapshot: second }));
  t.is(fixture.chunkKeys.length, second.stored?.count ?? 0);
  t.is((await fixture.snapshot())?.index, 30);
});

test.serial(
  "LogStore: a superseded snapshot is retained until its last reader closes",
  async (t) => {
    const fixture = await LogStoreFixture.fresh();
    await fill(fixture);
    const readers = [fixture.store.openSnapshot(), fixture.store.openSnapshot()];
    const newer = await stage(fixture, 5, 300_000);
    await fixture.run(fixture.store.saveSnapshot(newer, { term: 1, index: 5 }));
    const count = newer.stored?.count ?? 0;
    for (const found of readers) {
      t.is(fixture.chunkKeys.length, count + 1);
      t.deepEqual(await fixture.run(readAll(found!.reader)), snapshotAt(3, 1).data);
      await fixture.run(found!.reader.close());
    }
    t.is(fixture.chunkKeys.length, count);
  },
);

test.serial("LogStore: a missing or misplaced chunk throws an error that names it", async (t) => {
  for (const fault of ["missing", "another"] as const) {
    const fixture = await LogStoreFixture.fresh();
    await fill(fixture);
    const newer = await stage(fixture, 5, 600_000);
    await fixture.run(fixture.store.saveSnapshot(newer, { term: 1, index: 5 }));
    const [one = "", other = ""] = fixture.chunkKeys;
    const value = fixture.disk.contents.get(other) ?? new Uint8Array(0);
    const change =
      fault === "missing"
        ? ({ type: "del", key: one } as const)
        : ({ type: "put", key: one, value } as const);
    await fixture.run(fixture.storage.batch([change], { sync: true }));
    const error = await t.throwsAsync(fixture.snapshot());
    t.is(errorCodeOf(error), "dataLoss");
    const problem = fault === "missing" ? "it is missing" : "found a different chunk";
    t.true(
      messageOf(error).includes(`chunk 1 of ${newer.stored?.count} of the snapshot: ${problem}`),
    );
  }
});

test.serial("LogStore: migrates a store in the first format", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fill(fixture);
  const [key = ""] = fixture.chunkKeys;
  const del = (one: string) => ({ type: "del", key: one }) as const;
  const whole = {
    type: "put",
    key: "raft/snapshot-data/3",
    value: seal(snapshotAt(3, 1).data),
  } as const;
  const changes = [del("raft/format"), del("raft/snapshot-place"), del(key), whole];
  await fixture.run(fixture.storage.batch(changes, { sync: true }));

  for (let round = 0; round < 2; round++) {
    await fixture.open();
    t.is(fixture.terms, "4@1 5@1 6@1");
    t.deepEqual(await fixture.snapshot(), snapshotAt(3, 1));
    t.is(fixture.chunkKeys.length, 1);
  }
});
