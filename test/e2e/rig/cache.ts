import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { environment } from "./shell.ts";
import { HOME } from "./slots.ts";

export const CACHE = resolve(HOME, "cache");

/**
 * Returns the path of a file or folder in the cache, and builds it if it is missing. Test files run
 * in parallel, so one builds while the others wait. `build` works in the empty folder `cwd`, and
 * returns the path of its result there. A relative `name` is below `CACHE`.
 */
export async function cached(
  name: string,
  build: (cwd: string) => Promise<string>,
): Promise<string> {
  const path = resolve(CACHE, name);
  if (existsSync(path)) return path;
  await mkdir(dirname(path), { recursive: true });
  using _lock = await lock(`${path}.flock`);
  if (existsSync(path)) return path;
  const cwd = `${path}.draft`;
  await rm(cwd, { recursive: true, force: true });
  await mkdir(cwd);
  try {
    await rename(resolve(cwd, await build(cwd)), path);
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
  return path;
}

/** The holder ends with its input, so the lock is also released if this process is killed. */
async function lock(file: string): Promise<Disposable> {
  const holder = spawn("flock", [file, "sh", "-c", "echo; exec cat"], {
    stdio: ["pipe", "pipe", "inherit"],
    env: environment(),
  });
  await Promise.race([once(holder.stdout, "data"), once(holder, "close")]);
  if (holder.exitCode !== null) throw new Error(`Cannot lock ${file}`);
  return { [Symbol.dispose]: () => void holder.stdin.end() };
}
