import type { CommandContext } from "../../../cli/command.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { getVolumes, removeVolume } from "./volume-client.ts";
import { untilPointsCopied } from "./await-points.ts";

/** Deletes the copies that a move has superseded. Older ones stay: they may have the writes that a failover lost. */
export async function deleteOldCopies(
  context: CommandContext,
  before: readonly VolumeSummary[],
): Promise<void> {
  const { client, stdout } = context;
  for (const volume of await getVolumes(client)) {
    const { name, path, copies, problem, openFailovers } = volume;
    const source = before
      .find((each) => each.name === name)
      ?.copies.find(({ role }) => role !== "superseded");
    const old = copies.find(
      ({ nodeId, role }) => role === "superseded" && nodeId === source?.nodeId,
    );
    if (!old) continue;
    const isSafe =
      problem === "" &&
      !openFailovers.some(({ nodeId, keptAs }) => nodeId === old.nodeId && keptAs === "");
    const isDeleted = isSafe && path === "";
    if (isDeleted) {
      await untilPointsCopied(
        context,
        volume,
        old.nodeId,
        'delete the old copy with "skein volume rm --superseded"',
      );
      await removeVolume(client, name, { node: old.nodeId, superseded: true });
    }
    const cause = isSafe
      ? "no command deletes a directory"
      : 'it may be needed, see "skein volume ls"';
    const text = isDeleted
      ? `Deleted the old copy of ${name} on ${old.hostname}.`
      : `Kept ${path || name} on ${old.hostname}: ${cause}.`;
    stdout.write(`${escapeForTerminal(stdout, text)}\n`);
  }
}
