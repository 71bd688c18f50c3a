import type { CommandContext } from "../../../../cli/command.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import type { HeldProject } from "../project/held-project.ts";

/** Warns if the checkout is an ancestor of the deployed commit, as when an old job of a pipeline is repeated. */
export async function warnOfOlderCommit(
  context: CommandContext,
  { releases }: HeldProject,
  folder: string,
): Promise<void> {
  const { number, commit = "" } = releases.findLast(hasSucceeded) ?? {};
  // The commit comes from another client. Only a hash is accepted, so that it cannot be an option of git.
  const [hash] = /^[0-9a-f]{12}/.exec(commit) ?? [];
  if (hash === undefined) return;
  const args = ["-C", folder, "rev-list", "--left-right", "--count", `HEAD...${hash}`, "--"];
  const { stdout } = await context.runProgram("git", args, "").catch(() => ({ stdout: "" }));
  const [, behind] = /^0\s+([1-9]\d*)/.exec(stdout) ?? [];
  if (behind === undefined) return;
  context.stderr.write(
    `WARNING: this checkout is ${behind} ${behind === "1" ? "commit" : "commits"} behind ${hash}, which release ${number} has deployed. It undoes those changes\n`,
  );
}
