import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { realClock } from "../../../../src/system/real/clock.ts";
import { LocalCopy } from "../../../../src/worker/engine/volume-copies/local-copy.ts";
import {
  moveReceiver,
  moveSender,
  type KnownChecksums,
} from "../../../../src/worker/engine/volume-copies/move-passes.ts";
import { fingerprintOf } from "../../../../src/worker/engine/volumes/fingerprint.ts";
import { testNeeding } from "../../../support/requirements.ts";
import {
  describeTree,
  scratchDirectory,
  shellIn,
  startWriter,
  untilSettled,
} from "./changing-tree.ts";

const ROUNDS = Number(process.env["COPY_ROUNDS"] ?? 2);
const test = testNeeding("CAP_SYS_ADMIN", "python3");
const { signal } = new AbortController();

test("local copy: under a random writer, it equals the tree during the pause", async (t) => {
  t.timeout(ROUNDS * 120_000);
  const directory = await scratchDirectory(t);
  const root = join(directory, "source");
  const whileStopped = await startWriter(t, root);
  for (let round = 0; round < ROUNDS; round++) {
    const copy = new LocalCopy(root, await mkdtemp(join(directory, "copy")), realClock);
    let expected: readonly string[] = [];
    await copy.plan(signal);
    await copy.prepare(signal);
    await whileStopped(async () => {
      await copy.capture(signal);
      expected = await describeTree(root);
    });
    await copy.finish(signal);
    t.deepEqual(await describeTree(copy.path), expected, `round ${round}`);
  }
});

/** Runs the first pass from `directory/source`. `damage` changes the archive on its way. Without it, the pass is one stream. */
async function startMove(directory: string, damage?: (archive: Buffer) => Buffer) {
  const side = (root: string) => ({
    root,
    signal,
    fingerprint: (known: KnownChecksums) => fingerprintOf(root, signal, known),
  });
  const target = await mkdtemp(join(directory, "target"));
  const sender = moveSender(side(join(directory, "source")), realClock);
  const receiver = moveReceiver(side(target), await mkdtemp(join(directory, "scratch")));
  const first = damage
    ? Readable.from([damage(await buffer(sender.firstPass()))])
    : sender.firstPass();
  await sender.compare(receiver.firstPass(first));
  /** Returns the size of the second archive. */
  const finish = async (): Promise<number> => {
    const { kept, archive } = await sender.secondPass();
    const bytes = await buffer(archive);
    await receiver.secondPass({ kept, archive: Readable.from([bytes]) });
    return bytes.length;
  };
  const isVerified = async () => (await sender.fingerprint()) === (await receiver.fingerprint());
  return { target, finish, isVerified };
}

test("two-pass move: under a random writer, the target equals the stopped source", async (t) => {
  t.timeout(ROUNDS * 120_000);
  const directory = await scratchDirectory(t);
  const root = join(directory, "source");
  const whileStopped = await startWriter(t, root);
  for (let round = 0; round < ROUNDS; round++) {
    const { target, finish, isVerified } = await startMove(directory);
    await whileStopped(async () => {
      await finish();
      t.true(await isVerified());
      t.deepEqual(await describeTree(target), await describeTree(root), `round ${round}`);
    });
  }
});

test("two-pass move: only changed or damaged files are sent again, and a late write is detected", async (t) => {
  const directory = await scratchDirectory(t);
  await shellIn(directory, "mkdir source; head -c 1M /dev/urandom > source/file");
  await untilSettled();
  const changeBytes = (archive: Buffer) => archive.fill(1, 50_000, 50_100);
  const changeHeader = (archive: Buffer) => archive.fill(1, 0, 512);
  for (const damage of [changeBytes, changeHeader]) {
    const { target, finish } = await startMove(directory, damage);
    await finish();
    t.deepEqual(await describeTree(target), await describeTree(join(directory, "source")));
  }

  const { finish, isVerified } = await startMove(directory);
  const hasReliableTimes = /^(ext|xfs|btrfs)/.test(await shellIn(directory, "stat -fc %T ."));
  t.is((await finish()) < 1 << 20, hasReliableTimes);
  t.true(await isVerified());
  await shellIn(
    directory,
    "touch -r source/file time; echo changed 1<> source/file; touch -r time source/file",
  );
  t.false(await isVerified());
});
