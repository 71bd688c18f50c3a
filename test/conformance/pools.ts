import { DiskFull } from "../../src/features/standby/node/pools.ts";
import {
  addPooled,
  copy,
  REFUSED,
  relocate,
  signal,
  truncated,
  type DataCheck,
  type DataHost,
} from "./data-fixture.ts";

async function snapshotWith(host: DataHost, snapshot: string, text: string): Promise<void> {
  await host.write("db", text);
  await host.pools.takeSnapshot(host.poolId, snapshot, signal);
}

export function poolChecks(check: DataCheck): void {
  check(
    "pools: a pool needs room, and keeps its mark until it is discarded",
    async (t, { pools, poolId }) => {
      await t.throwsAsync(pools.reserve(poolId, 2 ** 50, signal), { instanceOf: DiskFull });
      t.is(await pools.inspect(poolId, signal), undefined);

      await pools.reserve(poolId, 0, signal);
      await pools.changeMark(poolId, { isUnused: true }, signal);
      t.is(await pools.check(poolId, true, signal), "");
      t.like(await pools.inspect(poolId, signal), {
        hasVolumes: false,
        mark: { isUnused: true, damage: "" },
      });

      await pools.discard(poolId, signal);
      t.is(await pools.inspect(poolId, signal), undefined);
    },
  );

  check("pools: a volume keeps its files when it enters, is set aside and leaves", async (t, a) => {
    const { pools, poolId, volumes } = a;
    await a.write("db", "one");
    const { identity } = (await volumes.inspect("db", signal))!;
    await relocate(a, "db", poolId);
    t.like(await volumes.inspect("db", signal), { identity, poolId });

    await pools.setAside("db", "kept", signal);
    await pools.dropIfEmpty(poolId, signal);
    t.deepEqual((await pools.inspect(poolId, signal))?.names, ["kept"]);

    await relocate(a, "kept", "");
    t.deepEqual([await a.read("db"), await a.read("kept")], [undefined, "one"]);
    t.is(await pools.inspect(poolId, signal), undefined);
  });
}

export function roundChecks(check: DataCheck): void {
  check("pools: differences reach a standby, and flow back after a swap", async (t, a, b) => {
    await addPooled(a, "db", "");
    await snapshotWith(a, "1-1", "one");
    await copy(a, b, "1-1");
    t.true(await a.pools.isUnchanged(a.poolId, "1-1", signal));
    await snapshotWith(a, "2-2", "one two");
    t.false(await a.pools.isUnchanged(a.poolId, "1-1", signal));
    await copy(a, b, "2-2", "1-1");
    const digests = await a.pools.digest(a.poolId, "2-2", true, signal);
    t.deepEqual(await b.pools.digest(b.poolId, "2-2", false, signal), digests);
    t.notDeepEqual(await b.pools.digest(b.poolId, "1-1", true, signal), digests);

    await t.throwsAsync(a.pools.demote(a.poolId, "1-1", ["db"], signal), {
      message: /have changed/,
    });
    await a.pools.demote(a.poolId, "2-2", ["db"], signal);
    await b.pools.promote(b.poolId, "2-2", ["db"], signal);
    t.deepEqual([await a.read("db"), await b.read("db")], [undefined, "one two"]);

    await snapshotWith(b, "3-3", "once");
    await b.pools.promote(b.poolId, "2-2", ["db"], signal);
    await copy(b, a, "3-3", "2-2");
    await a.pools.promote(a.poolId, "3-3", ["db"], signal);
    t.deepEqual([await a.read("db"), await b.read("db")], ["once", "once"]);
  });

  check(
    "pools: a stream that is truncated, misnamed, repeated or on a wrong base fails",
    async (t, a, b) => {
      const send = (snapshot: string, base?: string) =>
        a.pools.send(a.poolId, snapshot, base, signal);
      const refuses = async (why: string, stream: AsyncIterable<Uint8Array>, snapshot = "3-3") => {
        await t.throwsAsync(b.pools.receive(b.poolId, snapshot, stream, signal), REFUSED, why);
        t.deepEqual((await b.pools.inspect(b.poolId, signal))?.snapshots, ["1-1"], why);
        await b.pools.keepSnapshots(b.poolId, ["1-1"], signal);
      };
      await addPooled(a, "db", "");
      await snapshotWith(a, "1-1", "one");
      await copy(a, b, "1-1");
      await a.pools.repeatSnapshot(a.poolId, "2-2", "1-1", signal);
      await snapshotWith(a, "3-3", "one two");

      await refuses("truncated", truncated(send("3-3", "1-1")));
      await refuses("misnamed", send("2-2"));
      await refuses("repeated", send("1-1"), "1-1");
      await refuses("the receiver lacks the base", send("3-3", "2-2"));
      await a.pools.keepSnapshots(a.poolId, ["3-3"], signal);
      await refuses("the sender lacks the base", send("3-3", "1-1"));
      await snapshotWith(a, "1-1", "one");
      await refuses("another base of that name", send("3-3", "1-1"));

      await t.notThrowsAsync(copy(a, b, "3-3"));
    },
  );
}
