import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { Subvolumes } from "../../../src/features/standby/node/btrfs/subvolumes.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { AWKWARD_FILES, DESCRIBE, needPython } from "../skein/volume-files.ts";

const rigTest = await rigTests();
const { signal } = new AbortController();

async function mountPool(
  t: ExecutionContext,
): Promise<{ readonly root: string; readonly pool: Subvolumes }> {
  const directory = await mkdtemp(join(tmpdir(), "pool-"));
  const root = join(directory, "mount");
  await mkdir(root);
  await run(
    ["sh", "-ec", "truncate -s 200M image; mkfs.btrfs -q image; mount -o loop,noatime image mount"],
    { cwd: directory },
  );
  t.teardown(() => run(["umount", root]).then(() => rm(directory, { recursive: true })));
  return { root, pool: new Subvolumes(root) };
}

async function streamOf(pool: Subvolumes, snapshot: string, base?: string): Promise<Buffer> {
  await pool.take(snapshot, signal);
  return buffer(pool.send(snapshot, base, signal));
}

async function copy(
  from: Subvolumes,
  to: Subvolumes,
  snapshot: string,
  base?: string,
): Promise<void> {
  await to.receive(snapshot, Readable.from([await streamOf(from, snapshot, base)]), signal);
}

rigTest(
  "pools: a stream that ends early, or names another snapshot, leaves no complete snapshot",
  async (t) => {
    const [{ pool: home }, { pool: standby }] = [await mountPool(t), await mountPool(t)];
    await home.createLive(undefined, signal);
    await writeFile(join(home.live, "file"), "row\n".repeat(100_000));
    const stream = await streamOf(home, "1-1");
    // The last 10 bytes are the command that ends the stream.
    const parts = [0, 17, stream.length >> 1, stream.length - 10, stream.length - 1].map((length) =>
      stream.subarray(0, length),
    );

    for (const bytes of [...parts, await streamOf(home, "7-7")]) {
      await t.throwsAsync(
        standby.receive("1-1", Readable.from([bytes]), signal),
        undefined,
        `${bytes.length} bytes`,
      );
      t.deepEqual(await standby.complete(), []);
      await standby.keep(["1-1"], signal);
    }
    await standby.receive("1-1", Readable.from([stream]), signal);

    t.deepEqual(await standby.complete(), ["1-1"]);
  },
);

rigTest(
  "pools: differences flow back after a swap, unless the former home has changed",
  async (t) => {
    const [first, second] = [await mountPool(t), await mountPool(t)];
    await first.pool.createLive(undefined, signal);
    await writeFile(join(first.pool.live, "file"), "row\n".repeat(100_000));
    await copy(first.pool, second.pool, "1-1");
    t.false(await first.pool.hasChangedSince("1-1", signal));
    await writeFile(join(first.pool.live, "late"), "");
    t.true(await first.pool.hasChangedSince("1-1", signal));

    await second.pool.createLive("1-1", signal);
    // A clone names its source in the stream, which has caused failures after a change of direction.
    await run(["cp", "--reflink=always", "file", "clone"], { cwd: second.pool.live });
    await copy(second.pool, first.pool, "2-2", "1-1");

    t.is(await readFile(join(first.root, "snapshots/2-2/clone"), "utf8"), "row\n".repeat(100_000));
  },
);

/** Changes of the kinds that have broken incremental streams in some kernel. */
const CHANGES = [
  AWKWARD_FILES,
  "cp --reflink=always dir/random clone && echo tail >> dir/random && truncate -s 1000001 clone",
  "mv dir/empty outer && mv dir outer/dir && mv sticky dir",
  "ln hard second && mv hard swap && mv clone hard && mv swap clone && rm fifo && mkdir fifo",
  `python3 -c "import os; a = ('empty', 'security.capability'); c = os.getxattr(*a); os.chown('empty', 7, 7); os.setxattr(*a, c)"`,
  `python3 -c "import mmap; f = open('second', 'r+b'); mmap.mmap(f.fileno(), 0)[5000:5004] = b'rows'"`,
  "touch nocow && chattr +C nocow && head -c 99999 /dev/urandom > nocow",
  "echo row | dd of=nocow conv=notrunc,fsync status=none && fallocate -p -o 4096 -l 8192 second",
  "fallocate -l 500K reserved && truncate -s 400M sparse && rm -r outer",
];

rigTest("pools: a standby has the same files after each awkward change", async (t) => {
  await needPython();
  const [home, standby] = [await mountPool(t), await mountPool(t)];
  await home.pool.createLive(undefined, signal);
  const cwd = join(home.pool.live, "data");
  await mkdir(cwd);
  const filesIn = (directory: string) => run(["python3", "-c", DESCRIBE], { cwd: directory });

  for (const [at, change] of CHANGES.entries()) {
    await run(["sh", "-ec", change], { cwd });
    await copy(home.pool, standby.pool, `${at + 1}-0`, at > 0 ? `${at}-0` : undefined);

    t.is(
      await filesIn(join(standby.root, `snapshots/${at + 1}-0/data`)),
      await filesIn(cwd),
      change,
    );
  }
});
