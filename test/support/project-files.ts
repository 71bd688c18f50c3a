import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

/** The entries of .gitignore, and git's own folder. */
const IGNORED = /^(\.git|node_modules|build|dist|.*\.log)$/;

/**
 * Lists the project's files, including new ones. Reads the folders in a source archive, and if git
 * is missing or refuses a clone that belongs to another user.
 */
export function projectFiles(): readonly string[] {
  if (!existsSync(".git")) return filesUnder(".");
  const git = spawnSync("git", ["ls-files", "-co", "--exclude-standard"], { encoding: "utf8" });
  if (git.status !== 0) return filesUnder(".");
  return git.stdout.split("\n").filter((path) => existsSync(path));
}

/** Lists the files under `folder` in sorted order, without using git. */
export function filesUnder(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !IGNORED.test(name))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      return entry.isDirectory() ? filesUnder(path) : [path];
    })
    .sort();
}
