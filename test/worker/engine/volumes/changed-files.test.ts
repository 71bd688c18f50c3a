import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { hasChangedSince, listingOf } from "../../../../src/worker/engine/volumes/changed-files.ts";

const { signal } = new AbortController();
const FILES = "18/docker/base/1/table 18/docker/version other/file";

/** Returns a time of the file system's own coarse clock, between its earlier and later changes. */
function timeBetweenChanges(path: string): number {
  const touch = (): number => {
    utimesSync(path, 0, 0);
    return statSync(path).ctimeMs;
  };
  const timeMs = Math.ceil(touch()) + 1;
  while (touch() <= timeMs + 1);
  return timeMs;
}

for (const [script, isWrite] of [
  ["chmod 700 . 18/docker", false],
  ["mkdir -p 19/docker/a/b 18/docker/empty; chmod 700 19/docker", false],
  ["mkdir -p 19/docker/a; touch 19/docker/a/file", true],
  ["echo 19 >18/docker/version", true],
  ["rm 18/docker/version; mkdir 18/docker/empty", true],
  ["rm 18/docker/base/1/table; mkdir 18/docker/base/1/empty", true],
  ["rm -r other; mkdir other", true],
  ["rm -r 18/docker/base; mkdir 18/docker/base", true],
  ["mkdir 19; mv 18/docker 19", true],
  ["mv 18/docker/base/1 1", true],
  ["ln -s 18 19", true],
] as const) {
  test(`changed files: "${script}" is ${isWrite ? "a" : "no"} write`, async (t) => {
    const root = mkdtempSync(join(tmpdir(), "changed-"));
    t.teardown(() => rmSync(root, { recursive: true }));
    const data = join(root, "data");
    execFileSync("sh", ["-c", `for f in ${FILES}; do install -D /dev/null "$0/$f"; done`, data]);
    const sinceMs = timeBetweenChanges(root);
    const before = await listingOf(data, signal);

    execFileSync("sh", ["-ec", script], { cwd: data });

    t.is(await hasChangedSince(data, sinceMs, signal, before), isWrite);
    t.is(await hasChangedSince(data, sinceMs, signal), !script.startsWith("chmod"));
  });
}
