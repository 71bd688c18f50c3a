import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchDirectory, shellIn } from "../../worker/engine/volumes/changing-tree.ts";
import { rigTests } from "../rig/guard.ts";
import { PointPool, signal } from "./point-pool.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";

const rigTest = await rigTests();
const MIB = 2 ** 20;

rigTest("points: rounds continue beside them, and an unchanged pool gets none", async (t) => {
  const [home, standby] = [await PointPool.create(t), await PointPool.create(t)];
  const file = join(await home.addVolume(), "rows");
  await writeFile(file, "one");
  for (let turn = 0; turn < 3; turn++) await home.add();
  t.like(await home.list(), { length: 1, 0: { names: ["db"] } });
  await standby.add(await home.round(standby));

  await writeFile(file, "two", { flag: "r+" });
  await home.add();
  t.is((await home.list()).length, 2);
  const release = await home.add("", 2);
  await writeFile(file, "three");
  await standby.add(await home.round(standby, release), 2);
  await standby.add(await home.round(standby));
  await home.round(standby);

  await writeFile(join(standby.file.mountPoint, "points.json"), "{torn");
  const read = (directory: string) => readFile(join(directory, "db/data/rows"), "utf8");
  const texts = (await standby.list()).map(({ id }) =>
    standby.points.use(standby.id, id, read, signal),
  );
  t.deepEqual(await Promise.all(texts), ["one", "two", "three"]);
});

rigTest(
  "points: they yield to the budget and then to the host's disk, except while they are read",
  async (t) => {
    const directory = await scratchDirectory(t);
    await shellIn(
      directory,
      "truncate -s 6G disk; mkfs.ext4 -q -m 0 disk; mkdir host; mount disk host",
    );
    t.teardown(() => shellIn(directory, "umount --lazy host").then(() => undefined));
    const pool = await PointPool.create(t, join(directory, "host"));
    const data = await pool.addVolume();
    const replace = (mib: number) =>
      shellIn(data, `rm -f table; fallocate -l ${mib}M table; sync -f .`);
    await replace(100);
    const release = await pool.add("", 1);
    for (let turn = 0; turn < 6; turn++) await replace(100).then(() => pool.add());

    t.true((await pool.trim(400 * MIB)).bytes < 400 * MIB);
    t.true(pool.points.withoutHistory(pool.id, 400 * MIB) < 110 * MIB);
    t.like(await pool.list(), { length: 4, 0: { id: release.id } });

    await replace(700);
    const large = await pool.add("", 2);
    await replace(1).then(() => pool.add());
    await shellIn(directory, "fallocate -l 6G host/other || true");
    await pool.points.use(pool.id, large.id, () => pool.trim(), signal);
    t.like(await pool.list(), { length: 1, 0: { id: large.id } });
    await pool.trim();
    t.deepEqual(await pool.list(), []);
  },
);

rigTest(
  "rewinds: calls behind one that hangs are limited, and end with their signal",
  async (t) => {
    const { id, rewinds } = await PointPool.create(t);
    const [hang, callers] = [
      new AbortController(),
      Array.from({ length: 64 }, () => new AbortController()),
    ];
    const first = rewinds.whileSettled(id, () => untilAborted(hang.signal), hang.signal);
    const waiting = callers.map((each) => rewinds.settle(id, each.signal));

    await t.throwsAsync(rewinds.settle(id, signal), { code: "resourceExhausted" });
    for (const each of callers) each.abort(new Error("given up"));
    await Promise.all(waiting.map((each) => t.throwsAsync(each, { message: "given up" })));

    hang.abort();
    await t.notThrowsAsync(first);
  },
);
