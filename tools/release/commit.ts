import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { run } from "./run.ts";

const SOURCES = ["bin", "deploy", "package-lock.json", "proto", "src", "tools"];

/** Abbreviated commit of the sources. Outside a git checkout, it is `SKEIN_COMMIT` or their hash. */
export function sourceCommit(): string {
  return (
    process.env["SKEIN_COMMIT"] ??
    git("describe", "--always", "--dirty", "--abbrev=8", "--exclude=*") ??
    sourceHash(".")
  );
}

/** Omits hidden files, such as those that a file manager adds. */
export function sourceHash(root: string): string {
  const hash = createHash("sha256");
  const add = (path: string): void => {
    const file = join(root, path);
    const stats = statSync(file, { throwIfNoEntry: false });
    if (stats?.isFile()) hash.update(`${path}\0${stats.size}\0`).update(readFileSync(file));
    if (!stats?.isDirectory()) return;
    for (const name of readdirSync(file).sort()) if (!name.startsWith(".")) add(`${path}/${name}`);
  };
  SOURCES.forEach(add);
  return `src${hash.digest("hex").slice(0, 12)}`;
}

/** Time of that commit, or the present time outside a git checkout. */
export function sourceTime(): Date {
  return new Date(git("log", "-1", "--format=%cI") ?? Date.now());
}

function git(...args: readonly string[]): string | undefined {
  // A parent directory may belong to an unrelated repository.
  if (!existsSync(".git")) return undefined;
  try {
    return run(["git", ...args]);
  } catch {
    return undefined; // git is missing, or the repository has no commit.
  }
}
