import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import { realClock } from "../../src/system/real/clock.ts";
import { LocalCopy } from "../../src/volumes/engine/copies/local-copy.ts";
import { testNeeding } from "../support/requirements.ts";
import { describeTree, scratchDirectory, startWriter } from "./changing-tree.ts";

const ROUNDS = Number(process.env["COPY_ROUNDS"] ?? 4);
const test = testNeeding("CAP_SYS_ADMIN", "python3");
const { signal } = new AbortController();

test("local copy: under a random writer, it equals the tree during the pause", async (t) => {
  t.timeout(ROUNDS * 30_000);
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
