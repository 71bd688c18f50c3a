import { spawn } from "node:child_process";
import { once } from "node:events";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { runToEnd, startPiped } from "../../../src/worker/engine/volumes/programs.ts";
import type { Subvolumes } from "../../../src/features/standby/node/btrfs/subvolumes.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { needPython } from "../skein/volume-files.ts";
import { compare, copy, mountPool } from "./loop-pools.ts";

const rigTest = await rigTests();
const { signal } = new AbortController();

/** Writes pages as InnoDB does, and nests their directories in turn, so that a stream renames them after their data. */
const PAGE_WRITER = `import itertools, mmap, os, time
page = mmap.mmap(-1, 16384)
os.makedirs("a/b")
for count in itertools.count():
    outer, inner = ("a", "b") if count % 2 == 0 else ("b", "a")
    name = f"{outer}/{inner}/{count // 2 % 2}"
    if os.path.exists(name): os.unlink(name)
    file = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_DIRECT)
    os.posix_fallocate(file, 0, 2 << 20)
    for at in range(128):
        page[:] = os.urandom(16) * 1024
        os.pwrite(file, page, at * 37 % 128 * 16384)
        time.sleep(0.001)
    os.close(file)
    os.rename(f"{outer}/{inner}", inner); os.rename(outer, f"{inner}/{outer}")`;

async function startWriter(t: ExecutionContext) {
  await needPython();
  const { pool: home } = await mountPool(t, "4G");
  const { pool: standby } = await mountPool(t, "4G");
  await home.createLive(undefined, signal);
  await copy(home, standby, "0-1");
  const writer = spawn("python3", ["-c", PAGE_WRITER], { cwd: home.live, stdio: "inherit" });
  const ended = once(writer, "exit");
  t.teardown(async () => {
    writer.kill();
    await ended;
  });
  return { home, standby, writer };
}

rigTest(
  "pools: a direct write into allocated space during a snapshot reaches the standby",
  async (t) => {
    const { home, standby, writer } = await startWriter(t);
    const list = "find . -type f -printf '%p %T@\\n' -exec cksum {} + | sort";

    for (let round = 1; round <= 100; round++) {
      const name = `${round}-1`;
      await copy(home, standby, name, `${round - 1}-1`);
      const filesOf = (pool: Subvolumes) => run(["sh", "-c", list], { cwd: pool.sourceOf(name) });
      t.is(await filesOf(standby), await filesOf(home), `round ${round}`);
      t.is(await compare(home, standby, name), "");
      for (const pool of [home, standby]) await pool.keep([name], signal);
    }
    t.is(writer.exitCode, null);
  },
);

rigTest(
  "contents: the comparison finds the pages that unchecked differences lose, as in 0.4.0",
  async (t) => {
    const { home, standby } = await startWriter(t);
    let difference = "";
    let round = 0;

    while (difference === "" && round++ < 3000) {
      const name = `${round}-1`;
      await home.take(name, signal);
      const args = ["-q", "send", "-p", home.sourceOf(`${round - 1}-1`), home.sourceOf(name)];
      const stream = await buffer((await startPiped("btrfs", args, signal)).output);
      await standby.receive(name, Readable.from([stream]), signal);
      difference = await compare(home, standby, name);
      for (const pool of [home, standby]) await pool.keep([name], signal);
    }

    t.log(`round ${round}`);
    t.is(difference, "contents");
    const paths = [home, standby].map((pool) => pool.sourceOf(`${round}-1`));
    t.regex((await runToEnd("diff", ["-rq", ...paths], signal)).printed, /^Files .* differ/);
    await copy(home, standby, "9000-1");
    t.is(await compare(home, standby, "9000-1"), "");
  },
);
