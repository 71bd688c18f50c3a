import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import { realClock } from "../../../src/system/real/clock.ts";
import { LocalCopy } from "../../../src/worker/engine/volume-copies/local-copy.ts";
import { testNeeding } from "../../support/requirements.ts";
import {
  describeTree,
  scratchDirectory,
  shellIn,
  startWriter,
} from "../../worker/engine/volumes/changing-tree.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";

const test = testNeeding("CAP_SYS_ADMIN", "python3");
const { signal } = new AbortController();

test("local copy: on XFS, a tree that is larger than the free space is cloned", async (t) => {
  if (!(await onPath("mkfs.xfs"))) await installPackages(["xfsprogs"]);
  const directory = await scratchDirectory(t);
  await shellIn(directory, "truncate -s 300M disk; mkfs.xfs -q disk; mkdir xfs; mount disk xfs");
  t.teardown(async () => {
    await shellIn(directory, "umount xfs");
  });
  const root = join(directory, "xfs/source");
  const whileStopped = await startWriter(t, root);
  await shellIn(root, "head -c 150M /dev/zero > large");
  const copy = new LocalCopy(root, await mkdtemp(join(directory, "xfs/copy")), realClock);
  let expected: readonly string[] = [];

  t.is(await copy.plan(signal), 0);
  await copy.prepare(signal);
  await whileStopped(async () => {
    await copy.capture(signal);
    expected = await describeTree(root);
  });
  await copy.finish(signal);

  t.deepEqual(await describeTree(copy.path), expected);
});
