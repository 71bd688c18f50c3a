import { randomBytes } from "node:crypto";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { PoolFile } from "../../../src/features/standby/node/btrfs/pool-file.ts";
import { Room } from "../../../src/features/standby/node/btrfs/room.ts";
import { Subvolumes } from "../../../src/features/standby/node/btrfs/subvolumes.ts";
import { isUnchanged } from "../../../src/features/standby/node/btrfs/unchanged.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { rigTests } from "../rig/guard.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { needPython } from "../skein/volume-files.ts";
import { startPiped } from "../../../src/worker/engine/volumes/programs.ts";

const rigTest = await rigTests();
const { signal } = new AbortController();
const GIB = 2 ** 30;

/** Returns an empty pool on an ext4 disk of its own. */
async function newPool(t: ExecutionContext, role: "home" | "standby") {
  await installMissing();
  const cwd = await scratchDirectory(t);
  await run(["sh", "-ec", "mkfs.ext4 -qm 0 disk 14G; mkdir host; mount disk host"], { cwd });
  const file = new PoolFile(join(cwd, "host"), randomBytes(8).toString("hex"));
  t.teardown(() => file.discard().then(() => run(["umount", "--lazy", "host"], { cwd })));
  const subvolumes = new Subvolumes(file.mountPoint);
  let nowMs = 0;
  const room = new Room(file, subvolumes.live, { monotonicMs: () => nowMs });
  await room.reserve(0);
  if (role === "home") await subvolumes.createLive(undefined, signal);
  await room.ensure();
  return {
    file,
    room,
    subvolumes,
    sh: (script: string) => run(["sh", "-ec", script], { cwd: subvolumes.live }),
    onHost: (script: string) => run(["sh", "-ec", script], { cwd: join(cwd, "host") }),
    pass: async (minutes: number): Promise<void> => {
      for (let left = minutes; left > 0; left--, nowMs += 60_000) {
        await room.followWrites();
        await room.giveBack(signal);
      }
    },
  };
}

type Pool = Awaited<ReturnType<typeof newPool>>;

async function copy(from: Pool, to: Pool, snapshot: string, base?: string): Promise<void> {
  await from.subvolumes.take(snapshot, signal);
  const stream = to.room.aheadOf(from.subvolumes.send(snapshot, base, signal));
  await to.subvolumes.receive(snapshot, stream, signal);
}

rigTest("room: writes that are still in memory make the pool grow", async (t) => {
  const { room, file, sh } = await newPool(t, "home");
  await room.followWrites();

  await sh("dd if=/dev/zero of=file bs=1M count=500");
  await room.followWrites();

  t.true((await file.usage())!.freeBytes > 3.5 * GIB);
  t.is(await room.warning(), "");
});

rigTest("room: a refused allocation is reported, and succeeds when it is repeated", async (t) => {
  const { room, file, sh, pass } = await newPool(t, "home");
  await pass(1);
  await t.throwsAsync(sh("fallocate -l 4G log"), { message: /No space left/ });
  await pass(1);

  await sh("fallocate -l 4G log; rm log; sync -f .");
  t.true((await room.warning()).startsWith(`a write did not fit its pool ${file.path}`));

  for (let attempt = 0; attempt < 4; attempt++) {
    await pass(1);
    await sh("! fallocate -l 1T log");
  }
  t.true((await file.bytes()) < 7 * GIB, "an impossible one leaves half of the disk");
});

rigTest("room: a pool gives space back with its files, snapshots and reservation", async (t) => {
  const home = await newPool(t, "home");
  const standby = await newPool(t, "standby");
  await home.room.reserve(5 * GIB);
  // Scatters the remaining files over the whole pool.
  await home.sh(`for n in $(seq 10); do
    fallocate -l 500M big$n; head -c 8M /dev/urandom > row$n; sync -f .
    done; md5sum row* > sums; rm big*`);
  await copy(home, standby, "1-1");
  await home.pass(4);
  t.is(await home.file.bytes(), 8 * GIB);

  await home.pass(10);

  const { size, blocks } = await stat(home.file.path);
  t.true(size < 3 * GIB && blocks * 512 >= size, `${size} bytes`);
  t.is(await home.room.warning(), "");
  await home.sh("echo later > later; md5sum later >> sums");
  await copy(home, standby, "2-2", "1-1");
  await standby.subvolumes.createLive("2-2", signal);
  await home.onHost(`umount ${home.file.mountPoint}; btrfs check ${home.file.path}`);
  await home.file.mount();
  for (const { sh } of [home, standby]) await sh("md5sum -c sums");
});

rigTest("room: an interrupted shrink is completed, and a growth cancels one", async (t) => {
  const { room, file, sh, pass } = await newPool(t, "home");
  await room.reserve(5 * GIB);
  await sh("echo row > row; btrfs filesystem resize 2300M .");
  await pass(7);
  t.true((await file.bytes()) < 3 * GIB);

  for (let attempt = 0; attempt < 6; attempt++) {
    await room.reserve(5 * GIB);
    await pass(5);
    await Promise.all([pass(1), sh(`sleep 0.0${attempt}`).then(() => room.reserve(5 * GIB))]);
    t.like(await file.space(), { sizeBytes: 8 * GIB });
    t.is(await file.bytes(), 8 * GIB);
  }
  t.is(await sh("cat row"), "row");
});

rigTest("room: a standby grows with its stream, and is usable on a full disk", async (t) => {
  const home = await newPool(t, "home");
  const standby = await newPool(t, "standby");
  t.is(await standby.file.bytes(), GIB / 2);
  await home.sh("dd if=/dev/zero of=file bs=1M count=600");
  await copy(home, standby, "1-1");
  t.true((await standby.file.bytes()) < 1.3 * GIB);

  await standby.onHost("! fallocate -l 14G filler");
  t.regex(await standby.room.warning(), /would have only .* after a failover: free some space/);
  await standby.subvolumes.createLive("1-1", signal);
  t.regex(await standby.room.ensure(), /cannot grow/);
  await standby.sh(`! fallocate -l 4G log; dd if=/dev/zero of=more bs=1M count=200 conv=fsync
    for n in $(seq 5000); do echo row > $n; done; sync -f .`);

  await standby.onHost("rm filler; sync -f .");
  t.is(await standby.room.ensure(), "");
  t.true((await standby.file.usage())!.freeBytes > 1.9 * GIB);
});

const CHANGES = [
  "echo more >> file",
  "printf x | dd of=file conv=notrunc,fsync",
  "dd if=/dev/urandom of=in-place bs=4k count=1 conv=notrunc oflag=direct",
  `python3 -c 'import mmap; f = open("in-place", "r+b"); mmap.mmap(f.fileno(), 0)[0] = 7'`,
  "chmod 600 file",
  "truncate -s 1 file",
  "mv file other",
  "rm other",
];

rigTest("unchanged pool: every kind of write counts, and the check writes nothing", async (t) => {
  await needPython();
  const { file, subvolumes, sh } = await newPool(t, "home");
  await sh("echo row > file; touch in-place; chattr +C in-place; head -c 1M /dev/zero > in-place");
  const sectors = (): Promise<string> =>
    sh("awk '{ print $7 }' /sys/block/$(basename $(findmnt -no SOURCE ..))/stat");

  for (const [at, change] of CHANGES.entries()) {
    await subvolumes.take(`${at}-1`, signal);
    t.true(await isUnchanged(file, `${at}-1`, signal), `before ${change}`);
    const before = await sectors();
    await sh("cat * > /dev/null");
    t.true(await isUnchanged(file, `${at}-1`, signal));
    t.is(await sectors(), before);
    await sh(change);
    t.false(await isUnchanged(file, `${at}-1`, signal), change);
  }

  await subvolumes.repeat("99-1", "0-1", signal);
  t.false(await isUnchanged(file, "99-1", signal), "a later snapshot of earlier data");
});

/** Keeps a file mapped, and writes each line of its input to the same page. It never syncs. */
const MAPPED_WRITER = `import mmap, sys
file = open("mapped", "r+b")
memory = mmap.mmap(file.fileno(), 0)
for line in sys.stdin.buffer:
    memory[:len(line)] = line
    print(flush=True)`;

rigTest(
  "unchanged pool: each write to a lasting mapping counts, and is in the next snapshot",
  async (t) => {
    await needPython();
    for (const flag of ["-C", "+C"]) {
      const { file, subvolumes, sh } = await newPool(t, "home");
      await sh(`touch mapped; chattr ${flag} mapped; fallocate -l 1M mapped`);
      const writer = await startPiped(
        "env",
        ["-C", subvolumes.live, "python3", "-c", MAPPED_WRITER],
        signal,
      );
      t.teardown(() => writer.stop());
      const written = writer.output[Symbol.asyncIterator]();
      await subvolumes.take("0-1", signal);

      for (let round = 1; round <= 10; round++) {
        t.true(await isUnchanged(file, `${round - 1}-1`, signal));
        writer.input.write(`${round}\n`);
        await written.next();
        // The check flushes the write, which the snapshot must also find without that.
        if (round % 2 === 0) t.false(await isUnchanged(file, `${round - 1}-1`, signal));
        await subvolumes.take(`${round}-1`, signal);
        t.is(await sh(`head -n1 ../snapshots/${round}-1/mapped`), `${round}`);
      }
    }
  },
);
