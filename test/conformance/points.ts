import { pointId } from "../../src/features/standby/core/points.ts";
import { makePoint, type Point } from "../../src/model/generated/types.ts";
import {
  addPooled,
  copiesIn,
  REFUSED,
  signal,
  SIZE_BYTES,
  truncated,
  type DataCheck,
  type DataHost,
} from "./data-fixture.ts";

async function addPoint(
  { pools, poolId }: DataHost,
  takenMs: number,
  snapshot = "",
): Promise<Point> {
  const point = makePoint({ id: pointId(takenMs, 0), takenMs });
  await pools.points.store.add(poolId, point, snapshot, signal);
  return point;
}

async function listed({ pools, poolId }: DataHost): Promise<readonly string[]> {
  const points = await pools.points.store.list(poolId, signal);
  return points.map(({ takenMs, names }) => `${takenMs}: ${names.join()}`);
}

export function pointChecks(check: DataCheck): void {
  check(
    "points: they outlast their snapshots, and share the room of unchanged data",
    async (t, a) => {
      const { pools, poolId } = a;
      const { store } = pools.points;
      await addPooled(a, "db", "one");
      await a.fill("db", SIZE_BYTES);
      await pools.takeSnapshot(poolId, "1-1", signal);
      await a.write("db", "one two");
      const second = await addPoint(a, 2);
      const first = await addPoint(a, 1, "1-1");
      await pools.keepSnapshots(poolId, [], signal);
      await t.throwsAsync(addPoint(a, 3, "1-1"), REFUSED);

      t.deepEqual(await listed(a), ["1: db", "2: db"]);
      t.true(await store.hasChangedSince(poolId, first.id, signal));
      t.false(await store.hasChangedSince(poolId, second.id, signal));
      const { usedBytes, dataBytes } = await store.usage(poolId, true, signal);
      const [point] = await store.list(poolId, signal);
      const measured = await pools.rewinds.measure({ poolId, pointId: first.id }, "db", signal);
      t.deepEqual([dataBytes, point!.dataBytes, measured].map(copiesIn), [1, 1, 1]);
      t.is(Math.floor(usedBytes / SIZE_BYTES), 1);

      await store.remove(poolId, [first.id], signal);
      t.deepEqual(await listed(a), ["2: db"]);
    },
  );

  check(
    "points: a rewind changes all volumes or none, and keeps the replaced files",
    async (t, a) => {
      const { pools, poolId, volumes } = a;
      await addPooled(a, "db", "one");
      const source = { poolId, pointId: (await addPoint(a, 1)).id };
      const rewind = (...names: string[]) =>
        pools.rewinds.rewind(
          source,
          names.map((name) => ({ name, kept: `${name}.kept` })),
          signal,
        );
      await a.write("db", "two");
      await addPooled(a, "later", "other");
      await addPoint(a, 1); // A repeated call keeps the first files.
      const { identity } = (await volumes.inspect("db", signal))!;

      t.not(await rewind("db", "later"), "");
      t.deepEqual([await a.read("db"), await a.read("db.kept")], ["two", undefined]);

      t.is(await rewind("db"), "");
      t.deepEqual(
        [await a.read("db"), await a.read("db.kept"), await a.read("later")],
        ["one", "two", "other"],
      );
      t.like(await volumes.inspect("db", signal), { identity });
    },
  );
}

export function pointCopyChecks(check: DataCheck): void {
  check(
    "points: a copy has the named volumes, and needs its whole stream and the same base",
    async (t, a, b) => {
      const copy = (point: Point, baseId: string, isTruncated = false): Promise<void> => {
        const transfer = { point, baseId, names: ["db"] };
        const stream = a.pools.points.store.send(a.poolId, transfer, signal);
        return b.pools.points.store.receive(
          b.poolId,
          transfer,
          isTruncated ? truncated(stream) : stream,
          signal,
        );
      };
      await addPooled(a, "db", "one");
      await addPooled(a, "other", "stays");
      const first = await addPoint(a, 1);
      await a.write("db", "one two");
      const second = await addPoint(a, 2);
      await b.pools.reserve(b.poolId, 0, signal);

      await t.throwsAsync(copy(second, first.id), REFUSED);
      await t.throwsAsync(copy(first, "", true), REFUSED);
      t.deepEqual(await listed(b), []);

      await copy(first, "");
      await copy(second, first.id);
      t.deepEqual(await listed(b), ["1: db", "2: db"]);
      await b.pools.points.store.toSnapshot(b.poolId, second.id, "1-1", signal);
      await b.pools.promote(b.poolId, "1-1", ["db"], signal);
      t.is(await b.read("db"), "one two");

      await b.write("db", "diverged");
      await addPoint(b, 3);
      const base = await addPoint(a, 3);
      await t.throwsAsync(copy(await addPoint(a, 4), base.id), REFUSED);
    },
  );
}

export function partialPointChecks(check: DataCheck): void {
  check(
    "points: a copy adds the volumes that a point lacks, and keeps its own",
    async (t, a, b) => {
      const { store } = b.pools.points;
      const copy = (point: Point, baseId: string, names: string[], isTruncated = false) => {
        const transfer = { point, baseId, names };
        const stream = a.pools.points.store.send(a.poolId, transfer, signal);
        return store.receive(b.poolId, transfer, isTruncated ? truncated(stream) : stream, signal);
      };
      const names = ["db", "files"];
      await addPooled(a, "db", "one");
      await addPooled(a, "files", "first");
      await a.fill("files", SIZE_BYTES);
      const first = await addPoint(a, 1);
      await a.write("db", "one two");
      await a.write("files", "first second");
      const second = await addPoint(a, 2);
      await a.write("files", "first second third");
      const third = await addPoint(a, 3);
      await b.pools.reserve(b.poolId, 0, signal);
      await copy(first, "", ["db"]);
      await copy(second, first.id, ["db"]);

      await t.throwsAsync(copy(first, "", names, true), REFUSED);
      t.deepEqual(await listed(b), ["1: db", "2: db"]);

      // A completed point is the base of the next, which needs equal files.
      await copy(first, "", names);
      await copy(second, first.id, names);
      await copy(second, first.id, names);
      await copy(third, second.id, names);
      t.deepEqual(await listed(b), ["1: db,files", "2: db,files", "3: db,files"]);

      await store.toSnapshot(b.poolId, second.id, "1-1", signal);
      await b.pools.promote(b.poolId, "1-1", names, signal);
      t.deepEqual([await b.read("db"), await b.read("files")], ["one two", "first second"]);
      await store.remove(b.poolId, [third.id], signal);
      t.is(Math.floor((await store.usage(b.poolId, true, signal)).usedBytes / SIZE_BYTES), 1);
      const rewound = names.map((name) => ({ name, kept: `${name}.kept` }));
      t.is(
        await b.pools.rewinds.rewind({ poolId: b.poolId, pointId: first.id }, rewound, signal),
        "",
      );
      t.deepEqual([await b.read("db"), await b.read("files")], ["one", "first"]);

      await a.pools.points.store.remove(a.poolId, [second.id, third.id], signal);
      const back = { point: second, baseId: first.id, names };
      await a.pools.points.store.receive(
        a.poolId,
        back,
        store.send(b.poolId, back, signal),
        signal,
      );
      t.deepEqual(await listed(a), await listed(b));
    },
  );
}
