import { existsSync, readdirSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { run } from "../rig/shell.ts";
import { HOME } from "../rig/slots.ts";
import { BUILD_TIMEOUT } from "./fresh-root.ts";

const FIRST_RELEASE = "1659a7a";

/** Commit under test. Uncommitted changes are not packaged. */
export const COMMIT = await run([
  "git",
  "rev-parse",
  "--short=8",
  process.env["RELEASE_COMMIT"] ?? "HEAD",
]);

/** Returns a clean clone of `COMMIT` with its packages in `dist/`. */
export function releaseClone(): Promise<string> {
  // `npm pack` comes first, to show that it needs no other step.
  return builtClone(
    COMMIT,
    "mkdir dist; npm pack --pack-destination dist; npm run release -- x64 arm64",
  );
}

export async function releaseFile(suffix: string): Promise<string> {
  const dist = join(await releaseClone(), "dist");
  const name = readdirSync(dist).find((each) => each.endsWith(suffix));
  if (name === undefined) throw new Error(`No file in ${dist} ends in ${suffix}`);
  return join(dist, name);
}

export function firstReleaseClone(): Promise<string> {
  return builtClone(FIRST_RELEASE, "npm ci; npx tsc --noCheck");
}

/** Runs `script` in a clone at `commit`, and caches the result. */
async function builtClone(commit: string, script: string): Promise<string> {
  const clone = join(HOME, "cache", `skein-${commit}`);
  if (existsSync(clone)) return clone;
  const draft = `${clone}.${process.pid}`;
  await mkdir(dirname(clone), { recursive: true });
  try {
    await run(["git", "clone", "--no-checkout", ".", draft]);
    await run(["sh", "-ec", `git checkout -B tested ${commit}; ${script}`], {
      cwd: draft,
      ...BUILD_TIMEOUT,
    });
    await rename(draft, clone);
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
  return clone;
}
