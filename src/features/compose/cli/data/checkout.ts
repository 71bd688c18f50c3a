// A converted directory is a link in its checkout. Git replaces that link when it writes a tracked file there.

import { existsSync } from "node:fs";
import { appendFile, readFile } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { errnoOf } from "../../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { LOCK_KEY } from "../../../../model/access/caller.ts";
import type { Directory } from "../../../../model/labels/schema/volume-types.ts";
import { PLACEHOLDER } from "../../../../model/task/data-identity.ts";
import { holdsSingleFile } from "../../../../model/task/origins.ts";
import { hostSourceOf } from "../../core/up/host-path.ts";
import type { Project } from "../files/read-project.ts";
import { requestPoint } from "../rollout/release-point.ts";

type Programs = Pick<CommandContext, "runProgram">;

/** `name` is that of the volume, and `local` this machine's counterpart of `path`. */
interface CheckedOut extends Directory {
  readonly local: string;
}

/** Refuses if git has put files at a converted path, unless the volume has them too. */
export async function checkPulledFiles(
  context: CommandContext,
  { name: stack, model }: Project,
  { name, path, local }: CheckedOut,
): Promise<void> {
  const mounts = [...model.services].flatMap(([key, { volumes = [] }]) =>
    volumes.flatMap((use) => (hostSourceOf(use, model) === path ? { key, use } : [])),
  );
  // As from a laptop, a written file and a mount with `:rw` are data.
  if (holdsSingleFile(name) || mounts.some(({ use }) => use.read_only === false)) return;
  if (!(await hasTrackedFiles(context, local))) return;
  const { compareVolume } = await import("./compare-volume.ts");
  const source = { name, directory: local, isNew: false, sent: undefined, mountPoints: [] };
  if ((await compareVolume(context, source)).volume?.hasAllLocal === true) return;
  // The advised copy belongs to the next release. A plan has no lock, and takes no point.
  if (LOCK_KEY in context.client.headers)
    await requestPoint(context, stack, { early: true }, false);
  const target = mounts[0] ? `${mounts[0].key}:${mounts[0].use.target}` : "SERVICE:PATH";
  refuse(
    `${local} has files from git, but containers use volume ${name}, which differs or cannot be compared. Nothing was changed\n` +
      `To send the files, run "skein compose cp ${local}/. ${target}", delete them here, and restart the service if it reads them only at its start. To keep the volume as it is, add :rw to the mount`,
  );
}

/** Returns a line if git tracks files at a path that is about to move, or "". */
export async function trackedWarning(context: Programs, path: string): Promise<string> {
  return (await hasTrackedFiles(context, path))
    ? `WARNING: git tracks files at ${path}. It will show them as deleted, and their edits will need "skein compose cp". If containers only read them, add :ro to the mount`
    : "";
}

/** Keeps an ignored directory ignored as a link, which a pattern such as `data/` does not match. */
export async function keepIgnored(context: Programs, path: string): Promise<void> {
  if ((await gitBeside(context, path, ["check-ignore", `./${basename(path)}/`])) === "") return;
  const found = await gitBeside(context, path, [
    "rev-parse",
    "--git-path",
    "info/exclude",
    "--show-prefix",
  ]);
  const [relative = "", prefix = ""] = found.split("\n");
  const file = resolve(dirname(path), relative);
  const pattern = `/${prefix}${basename(path)}`.replace(/[\\*?[ ]/g, "\\$&");
  try {
    if (!(await readFile(file, "utf8")).split("\n").includes(pattern))
      await appendFile(file, `\n${pattern}\n`);
  } catch (error) {
    // The link has no data, so a read-only repository is no reason to fail.
    if (errnoOf(error) === "") throw error;
  }
}

async function hasTrackedFiles(context: Programs, path: string): Promise<boolean> {
  // Root may deploy another user's checkout. Without a monitor, this command runs none of its programs.
  const args = ["-c", "safe.directory=*", "ls-files", "-z", `:(literal)${basename(path)}`];
  const listed = await gitBeside(context, path, args);
  return listed
    .split("\0")
    .some(
      (file) =>
        file !== "" &&
        !PLACEHOLDER.test(basename(file)) &&
        existsSync(resolve(dirname(path), file)),
    );
}

/** Returns "" without git or outside a repository. */
async function gitBeside(
  context: Programs,
  path: string,
  args: readonly string[],
): Promise<string> {
  const all = ["-c", "core.fsmonitor=", "-C", dirname(path), ...args];
  return (await context.runProgram("git", all, "").catch(() => ({ stdout: "" }))).stdout;
}
