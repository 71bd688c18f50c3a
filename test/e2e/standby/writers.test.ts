import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { hasWriters } from "../../../src/features/standby/node/btrfs/writers.ts";
import { POOL_MOUNTS } from "../../../src/model/task/pools.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";

const rigTest = await rigTests();
const { signal } = new AbortController();

rigTest("hasWriters: finds a writable mount of the volume in another namespace", async (t) => {
  const id = randomBytes(8).toString("hex");
  const root = `${POOL_MOUNTS}/${id}`;
  const setUp = `mkdir -p ${root}; mount -t tmpfs pool ${root}; mkdir -p ${root}/live/db/data`;
  await run(["sh", "-ec", setUp]);
  t.teardown(() => run(["sh", "-ec", `umount ${root}; rmdir ${root}`]));
  const whileMounted = async (options: string, name: string): Promise<boolean> => {
    const script = `mount -o ${options} ${root}/live/db/data /mnt; echo; exec sleep 600`;
    const child = spawn("unshare", ["--mount", "sh", "-ec", script]);
    await once(child.stdout, "data");
    return hasWriters(id, [name], signal).finally(() => child.kill() && once(child, "exit"));
  };

  t.false(await hasWriters(id, ["db"], signal));
  t.true(await whileMounted("bind", "db"));
  t.false(await whileMounted("bind", "d"));
  t.false(await whileMounted("bind,ro", "db"));
});
