import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

/** Returns the checkout's commit, or undefined if it has changed or new files. */
export function cleanCommit() {
  if (!existsSync(".git")) return undefined;
  const args = ["status", "--porcelain=v2", "--branch", "--untracked-files=normal"];
  const { status, stdout } = spawnSync("git", ["--no-optional-locks", ...args], {
    encoding: "utf8",
  });
  if (status !== 0 || /^[^#]/m.test(stdout)) return undefined;
  return /^# branch\.oid (\w+)$/m.exec(stdout)?.[1];
}
