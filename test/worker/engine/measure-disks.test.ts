import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { distinctDisks, measureDisks } from "../../../src/worker/engine/disks/measure.ts";

test("measureDisks: a disk lists its pool files once, by size", async (t) => {
  const path = await mkdtemp(join(tmpdir(), "skein-disks-"));
  t.teardown(() => rm(path, { recursive: true }));
  const sizes = { "skein-pool-a.img": 1, "skein-pool-b.img": 2, "skein-pool-c.img.new": 3, x: 4 };
  for (const [name, size] of Object.entries(sizes))
    await writeFile(join(path, name), Buffer.alloc(size));
  await mkdir(join(path, "skein-pool-volume.img"));

  const state = await measureDisks([{ use: "state", path }]);
  const volumes = await measureDisks([{ use: "volumes", path }]);
  const disks = distinctDisks([...state, ...volumes, ...volumes]);

  const pools = [
    { id: "b", bytes: 2 },
    { id: "a", bytes: 1 },
  ];
  t.deepEqual(
    disks.map((disk) => [disk.use, disk.pools]),
    [["state", pools]],
  );
});
