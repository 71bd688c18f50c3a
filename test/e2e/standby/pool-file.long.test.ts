import { randomBytes } from "node:crypto";
import { readFile, readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { PoolFile } from "../../../src/features/standby/node/btrfs/pool-file.ts";
import { scratchDirectory, shellIn } from "../../worker/engine/volumes/changing-tree.ts";
import { rigTests } from "../rig/guard.ts";
import { installMissing, installPackages, onPath } from "../rig/prerequisites.ts";

const rigTest = await rigTests();
const GIB = 2 ** 30;

/** The disk has 4 GiB, and a new pool takes 2. */
async function poolOnXfs(t: ExecutionContext): Promise<readonly [PoolFile, root: string]> {
  await installMissing();
  if (!(await onPath("mkfs.xfs"))) await installPackages(["xfsprogs"]);
  const directory = await scratchDirectory(t);
  await shellIn(directory, "truncate -s 4G disk; mkfs.xfs -q disk; mkdir xfs; mount disk xfs");
  const root = join(directory, "xfs");
  const pool = new PoolFile(root, randomBytes(8).toString("hex"));
  t.teardown(async () => {
    await pool.discard();
    await shellIn(directory, "umount --lazy xfs");
  });
  return [pool, root];
}

async function isReserved({ path }: PoolFile): Promise<boolean> {
  const { size, blocks } = await stat(path);
  return blocks * 512 >= size;
}

rigTest("pool file: on XFS, a pool that is larger than the free space grows", async (t) => {
  const [pool] = await poolOnXfs(t);
  await pool.reserve(0);

  await pool.reserve(GIB);

  t.like(await pool.space(), { sizeBytes: 3 * GIB });
  t.true(await isReserved(pool));
});

rigTest("pool file: a growth that was interrupted after the allocation is completed", async (t) => {
  const [pool, root] = await poolOnXfs(t);
  await pool.reserve(0);
  await shellIn(root, `fallocate --offset 2G --length 1G ${pool.path}`);

  await pool.reserve(GIB);

  t.like(await pool.space(), { sizeBytes: 3 * GIB });
});

rigTest(
  "pool file: a pool with holes mounts on a full disk, and gets its blocks once there is room",
  async (t) => {
    const [pool, root] = await poolOnXfs(t);
    await pool.reserve(GIB);
    await writeFile(join(pool.mountPoint, "row"), "row");
    const unmount = `umount ${pool.mountPoint}`;
    await shellIn(root, `${unmount}; fallocate -p -o 2G -l 1G ${pool.path}; fallocate -l 1G other`);

    t.true(await pool.mount());
    t.false(await isReserved(pool));

    await shellIn(root, `${unmount}; truncate -s 0 other`);
    t.true(await pool.mount());
    t.true(await isReserved(pool));
    t.is(await readFile(join(pool.mountPoint, "row"), "utf8"), "row");
  },
);

rigTest("pool file: no pool is created where fallocate reserves nothing, as on ZFS", async (t) => {
  const [pool, root] = await poolOnXfs(t);
  const script = `#!/bin/sh\ntruncate -s 2G ${pool.path}.new\n`;
  await writeFile(join(root, "fallocate"), script, { mode: 0o755 });
  const { PATH } = process.env;
  process.env["PATH"] = `${root}:${PATH}`;
  t.teardown(() => void (process.env["PATH"] = PATH));

  await t.throwsAsync(pool.reserve(0), { message: /cannot reserve space: use ext4 or XFS/ });

  t.deepEqual(await readdir(root), ["fallocate"]);
});
