import { randomBytes } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { Readable } from "node:stream";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { AWKWARD_FILES, DESCRIBE, needPython } from "../skein/volume-files.ts";
import { Pacing } from "../../../src/features/standby/manager/pacing.ts";
import { readCopy } from "../../../src/features/standby/node/btrfs/read-copy.ts";
import { findDamage } from "../../../src/features/standby/node/btrfs/scrub.ts";
import { SYNC_STEP_BYTES } from "../../../src/worker/engine/volumes/stepwise-sync.ts";
import { copy, mountPool, streamOf } from "./loop-pools.ts";
import { COLD_FILE, rotScript } from "./rot.ts";

const rigTest = await rigTests();
const { signal } = new AbortController();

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

rigTest(
  "pools: after a swap and a repeated snapshot, a clone of a deleted file arrives",
  async (t) => {
    const [first, second] = [await mountPool(t), await mountPool(t)];
    await first.pool.createLive(undefined, signal);
    await writeFile(join(first.pool.live, "file"), "row\n".repeat(100_000));
    await copy(first.pool, second.pool, "1-1");
    await second.pool.createLive("1-1", signal);
    await run(["sh", "-ec", "cp --reflink=always file clone; rm file"], { cwd: second.pool.live });

    await second.pool.repeat("2-1", "1-1", signal);
    await first.pool.receive("2-1", second.pool.send("2-1", "1-1", signal), signal);
    await copy(second.pool, first.pool, "3-3", "2-1");

    t.is(await readFile(join(first.root, "snapshots/3-3/clone"), "utf8"), "row\n".repeat(100_000));
  },
);

rigTest(
  "pools: the smallest change gets the short interval, and no change the long one",
  async (t) => {
    const { pool } = await mountPool(t);
    const nameOf = (round: number): string => `${round}-1800000000000`;
    await pool.createLive(undefined, signal);
    await writeFile(join(pool.live, "f"), "");
    await pool.take(nameOf(1), signal);
    const isShort = async (round: number): Promise<boolean> => {
      const pacing = new Pacing();
      pacing.copied(0, (await streamOf(pool, nameOf(round), nameOf(1))).length, false);
      return pacing.isDue("copy", 5_000);
    };

    t.false(await isShort(999_999_999));
    await run(["touch", "-d", "2020-01-01", "f"], { cwd: pool.live });
    t.true(await isShort(2));
  },
);

rigTest(
  "pools: each side says what it is without a mark, and a check names its damaged file",
  async (t) => {
    await needPython();
    const [home, standby] = [await mountPool(t), await mountPool(t)];
    await home.pool.createLive(undefined, signal);
    const script = `mkdir -p db/data; echo '{"a":"b"}' >db/labels; cd db/data; ${COLD_FILE}`;
    await run(["sh", "-ec", script], { cwd: home.pool.live });
    await copy(home.pool, standby.pool, "4-5000");
    const volumes = [{ name: "db", labels: { a: "b" }, isSuperseded: false }];

    for (const [role, { root }] of Object.entries({ home, standby })) {
      const file = { path: join(root, "../image"), mountPoint: root };
      t.like(await readCopy(file), { role, volumes, copiedMs: 5000 });
      t.is(await findDamage(file, false, signal), "");
      await run(["sh", "-ec", rotScript(file.path)]);
      t.is(await findDamage(file, true, signal), "db/cold");
    }
  },
);

rigTest("pools: at most two steps of a large stream wait in the standby's memory", async (t) => {
  const [home, standby] = [await mountPool(t), await mountPool(t)];
  await home.pool.createLive(undefined, signal);
  await writeFile(join(home.pool.live, "file"), randomBytes(4.5 * SYNC_STEP_BYTES));
  await home.pool.take("1-1", signal);
  const device = basename((await run(["findmnt", "-no", "SOURCE", standby.root])).trim());
  let writtenBytes = 0;
  async function* stream(): AsyncGenerator<Uint8Array> {
    yield* home.pool.send("1-1", undefined, signal);
    const counters = await readFile(`/sys/block/${device}/stat`, "utf8");
    writtenBytes = 512 * Number(counters.trim().split(/\s+/)[6]);
  }

  await standby.pool.receive("1-1", stream(), signal);

  t.true(writtenBytes > 2.5 * SYNC_STEP_BYTES, `${writtenBytes} bytes`);
});
