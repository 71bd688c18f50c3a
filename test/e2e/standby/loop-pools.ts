import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { Subvolumes } from "../../../src/features/standby/node/btrfs/subvolumes.ts";
import { run } from "../rig/shell.ts";
import { differenceOf } from "../../../src/features/standby/core/content-check.ts";
import { digestSnapshot } from "../../../src/features/standby/node/btrfs/digests.ts";

const { signal } = new AbortController();

export async function mountPool(
  t: { teardown(cleanup: () => Promise<void>): void },
  size = "200M",
): Promise<{ readonly root: string; readonly pool: Subvolumes }> {
  const directory = await mkdtemp(join(tmpdir(), "pool-"));
  const root = join(directory, "mount");
  await mkdir(root);
  await run(
    [
      "sh",
      "-ec",
      `truncate -s ${size} image; mkfs.btrfs -q image; mount -o loop,noatime image mount`,
    ],
    { cwd: directory },
  );
  t.teardown(() => run(["umount", root]).then(() => rm(directory, { recursive: true })));
  return { root, pool: new Subvolumes(root) };
}

export async function streamOf(pool: Subvolumes, snapshot: string, base?: string): Promise<Buffer> {
  await pool.take(snapshot, signal);
  return buffer(pool.send(snapshot, base, signal));
}

export async function copy(
  from: Subvolumes,
  to: Subvolumes,
  snapshot: string,
  base?: string,
): Promise<void> {
  await to.receive(snapshot, Readable.from([await streamOf(from, snapshot, base)]), signal);
}

export async function compare(
  home: Subvolumes,
  standby: Subvolumes,
  snapshot: string,
): Promise<string> {
  return differenceOf(
    await digestSnapshot(home, snapshot, signal),
    await digestSnapshot(standby, snapshot, signal),
  );
}
