import { existsSync } from "node:fs";
import { run } from "./run.ts";

/** Abbreviated commit of the sources. `SKEIN_COMMIT` supplies it outside a git checkout. */
export function sourceCommit(): string {
  return (
    process.env["SKEIN_COMMIT"] ??
    git("describe", "--always", "--dirty", "--abbrev=8", "--exclude=*") ??
    "unknown"
  );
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
