import { existsSync, readdirSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { run } from "../rig/shell.ts";
import { HOME } from "../rig/slots.ts";
import { BUILD_TIMEOUT } from "./fresh-root.ts";

/** Build commands of the released commits. */
const RELEASES = {
  "1659a7a": "npm ci; npx tsc --noCheck",
  "9667c15": "npm ci --ignore-scripts; npx tsc --noCheck; npm run bundle",
};
export type Release = keyof typeof RELEASES;
export const RELEASED = Object.keys(RELEASES) as readonly Release[];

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

export function releasedClone(release: Release): Promise<string> {
  return builtClone(release, RELEASES[release]);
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
