// Docker Desktop lets every user of a container use a Mac's files, but on a node their owners count.

import { stat } from "node:fs/promises";
import type { CommandContext } from "../../../../cli/command.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import type { PathDecision } from "../../core/up/decide-paths.ts";
import { hasAccess, type OwnedFile, type Owner } from "../../core/up/file-access.ts";
import { isWritten, type HostPath } from "../../core/up/host-path.ts";
import type { Copy } from "../../core/up/rewrite-paths.ts";
import type { UserOf } from "../images/service-users.ts";
import { EMPTY_DIRECTORY, readCopy } from "./read-copy.ts";

export interface PathOwners {
  readonly copies: ReadonlyMap<HostPath, Copy>;
  /** The owner of the files that are sent to each volume, unless they keep their own. */
  readonly volumes: ReadonlyMap<string, Owner>;
}

/** From macOS, gives the files that are sent to the service's user. Otherwise warns if that lacks access. */
export async function chooseOwners(
  context: CommandContext,
  { copies: read, storage, actions }: PathDecision,
  userOf: UserOf,
): Promise<PathOwners> {
  const [copies, volumes] = [new Map(read), new Map<string, Owner>()];
  const soleUser = async (paths: readonly HostPath[]): Promise<Owner | undefined> => {
    if (context.isMac !== true) return undefined;
    const users = await Promise.all(paths.map(({ service }) => userOf(service)));
    const [first, ...others] = users.filter((user) => user && user.uid !== 0);
    return others.every((user) => user?.uid === first?.uid) ? first : undefined;
  };
  for (const [path, { file, restricted }] of read) {
    if (restricted.length === 0) continue;
    // An archive contains its owners, and all services share it.
    const sharing = file ? [path] : [...read.keys()].filter(({ source }) => source === path.source);
    const owner = await soleUser(sharing);
    if (!owner) warnOfAccess(context, path, "read", restricted, await userOf(path.service));
    // Another owner would replace tasks that work.
    if (!owner || restricted.every((each) => hasAccess(each, "read", owner))) continue;
    const owned = readCopy(path, owner);
    if (owned.ok) copies.set(path, owned.value);
  }
  for (const [name, action] of actions) {
    if (action !== "fill" && action !== "update") continue;
    const sharing = [...storage].flatMap(([path, each]) => (each.name === name ? path : []));
    const owner = await soleUser(sharing);
    if (owner) volumes.set(name, owner);
    for (const path of owner || action === "update" ? [] : sharing) {
      const need = isWritten(path) ? "write" : "read";
      warnOfAccess(context, path, need, [await topOf(path)], await userOf(path.service));
    }
  }
  return { copies, volumes };
}

function topOf({ source, kind }: HostPath): Promise<OwnedFile> {
  return stat(source).then(
    ({ uid, gid, mode }) => ({ uid, gid, mode, type: kind }),
    () => EMPTY_DIRECTORY,
  );
}

function warnOfAccess(
  { stderr, isMac }: CommandContext,
  { service, use }: HostPath,
  need: "read" | "write",
  files: readonly OwnedFile[],
  user: Owner | undefined,
): void {
  const file = files.find((each) => !hasAccess(each, need, user));
  if (!file || (!user && isMac !== true)) return;
  const subject = `${use.source ?? ""} (owner ${file.uid}:${file.gid}, mode ${(file.mode & 0o777).toString(8)})`;
  const fix =
    need === "read"
      ? "Change the owner or mode here"
      : `If it must, run "skein compose run --rm --no-deps --user 0 --entrypoint chown ${service} -R ${user?.uid ?? "USER"} ${use.target}"`;
  const text = user
    ? `${service} runs as user ${user.uid}, which cannot ${need} ${subject}. ${fix}`
    : `the user of ${service} is unknown, and may be unable to ${need} ${subject}. ${fix}`;
  stderr.write(`WARNING: ${escapeControls(text)}\n`);
}
