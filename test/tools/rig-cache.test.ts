import { mkdtemp, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { cached } from "../e2e/rig/cache.ts";
import { testNeeding } from "../support/requirements.ts";

const test = testNeeding("flock");

async function newEntry(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "cache-"));
  t.teardown(() => rm(folder, { recursive: true }));
  return join(folder, "entry");
}

test("cached: concurrent callers share one build", async (t) => {
  const path = await newEntry(t);
  let builds = 0;
  const build = async (cwd: string): Promise<string> => {
    await writeFile(join(cwd, "result"), String(++builds));
    return "result";
  };

  const paths = await Promise.all([1, 2, 3].map(() => cached(path, build)));

  t.deepEqual(paths, [path, path, path]);
  t.deepEqual([builds, await readFile(path, "utf8")], [1, "1"]);
});

test("cached: after a failed build, the next caller builds in an empty folder", async (t) => {
  const path = await newEntry(t);
  const failing = async (cwd: string): Promise<string> => {
    await writeFile(join(cwd, "half"), "");
    throw new Error("no space");
  };

  await t.throwsAsync(cached(path, failing), { message: "no space" });

  t.deepEqual(await readdir(await cached(path, () => Promise.resolve("."))), []);
});
