import type { ExecutionContext } from "ava";
import { readFile, readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Preparations } from "../../../src/features/standby/node/btrfs/preparations.ts";
import { readCopy } from "../../../src/features/standby/node/btrfs/read-copy.ts";
import type { Clock } from "../../../src/system/clock.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { InstantClock } from "../../cli/run-in-process.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { PointPool, signal } from "./point-pool.ts";

const rigTest = await rigTests();

/** The volume `db` has the text "bad", and a prepared clone with "good". */
async function prepared(t: ExecutionContext, clock: Clock = realClock) {
  const pool = await PointPool.create(t);
  const data = await pool.addVolume();
  await writeFile(join(data, "rows"), "good");
  const source = { poolId: pool.id, pointId: (await pool.add()).id };
  await writeFile(join(data, "rows"), "bad");
  const preparations = new Preparations(pool.points, clock);
  t.teardown(() => preparations.discard(pool.id));
  await preparations.prepare(source, ["db"], signal);
  const isClean = async (): Promise<boolean> => (await readdir(dirname(data))).join() === "data";
  return { pool, source, preparations, isClean, target: join(dirname(data), "rewind") };
}

rigTest("preparation: it is no volume, keeps its point, and serves only that point", async (t) => {
  const { pool, source, preparations, target } = await prepared(t);

  t.deepEqual(
    (await readCopy(pool.file)).volumes.map(({ name }) => name),
    ["db"],
  );
  t.false(await pool.points.thin(pool.id, signal));
  t.false(await preparations.take({ ...source, pointId: "1" }, "db", target, signal));
  t.true(await preparations.take(source, "db", target, signal));
  await preparations.discard(pool.id);

  t.is(await readFile(join(target, "rows"), "utf8"), "good");
  t.true(await pool.points.thin(pool.id, signal));
});

rigTest("preparation: the next process does not use it, and deletes it", async (t) => {
  const { pool, source, isClean, target } = await prepared(t);
  const next = new Preparations(pool.points, realClock);

  t.false(await next.take(source, "db", target, signal));
  t.false(await isClean());
  next.recover(pool.id);

  await until("the clone is deleted", isClean);
});

rigTest("preparation: an unused one expires", async (t) => {
  const { source, preparations, isClean, target } = await prepared(t, new InstantClock());

  await until("the clone is deleted", isClean);

  t.false(await preparations.take(source, "db", target, signal));
});
