import { messageOf } from "../../../../base/errors.ts";
import {
  homeOf,
  listVolumes,
  removeVolume,
  volumePath,
} from "../../../volumes/cli/volume-client.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { forEachItem } from "../../../../cli/exit.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { shellWord } from "../../../../cli/notation/shell-words.ts";
import { isVolumeInUse } from "../../../../model/status/stored-texts.ts";
import type { VolumeSummary, VolumeCopy } from "../../../../model/generated/types.ts";
import { isAmong } from "../../core/project/volume-names.ts";

/** After this, the container that uses a volume is assumed not to belong to the project. */
const IN_USE_TIMEOUT_MS = 30_000;
const POLL_MS = 500;

export async function existingVolumes(
  { client }: Pick<CommandContext, "client">,
  names: ReadonlySet<string>,
): Promise<readonly VolumeSummary[]> {
  if (names.size === 0) return [];
  return (await listVolumes(client)).filter(({ name }) => isAmong(names, name));
}

/** Returns a service of any stack that still mounts the volume once `removed` are gone. */
export function otherUserOf(
  { services: users }: VolumeSummary,
  removed: readonly Service[],
): string | undefined {
  return users.find((name) => !removed.some(({ Spec: spec }) => spec.Name === name));
}

export interface VolumeRemoval extends VolumeSummary {
  readonly kept?: readonly VolumeCopy[];
}

/** Deletes the volumes on all nodes, except for their kept copies. With `keep`, the data of pools stays for a day. */
export async function removeVolumes(
  context: CommandContext,
  volumes: readonly VolumeRemoval[],
  keep?: true,
): Promise<void> {
  const byName = new Map(volumes.map((each) => [each.name, each]));
  await forEachItem([...byName.keys()], async (name) => {
    context.stdout.write(`Removing volume ${name}\n`);
    const volume = byName.get(name);
    if (!volume?.kept?.length) return removeWhenUnused(context, name, { keep });
    for (const copy of volume.copies.toReversed()) {
      if (copy.role !== "missing" && !volume.kept.includes(copy))
        await removeWhenUnused(context, name, { node: copy.nodeId, keep });
    }
    // The next deployment must neither wait for the deleted home nor take a kept copy.
    if (homeOf(volume)) await context.client.delete(`${volumePath(name)}/home`);
  });
}

/** A node reports a task as stopped before it has removed the task's container. */
async function removeWhenUnused(
  { client, clock, stderr, interrupt }: CommandContext,
  name: string,
  query: Parameters<typeof removeVolume>[2],
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + IN_USE_TIMEOUT_MS;
  for (;;) {
    try {
      writeLines(stderr, keptDataLines(name, await removeVolume(client, name, query)));
      return;
    } catch (error) {
      if (!isVolumeInUse(messageOf(error)) || clock.monotonicMs() >= deadlineMs) throw error;
    }
    await clock.sleep(POLL_MS, interrupt);
  }
}

/** The import names the former home, because volumes of one service must be on one node that can run it. */
function keptDataLines(name: string, copies: readonly VolumeCopy[]): readonly string[] {
  const kept = copies.find(({ keptAs }) => keptAs !== "");
  if (!kept) return [];
  const { keptAs, hostname } = kept;
  const others = copies.flatMap((each) => (each === kept ? [] : each.hostname));
  const gone = others.length > 0 ? ` Its older copies on ${others.join(", ")} are deleted.` : "";
  return [
    `The data of ${name} is kept for a day, unless its disk fills up.${gone}`,
    `  To get it back as an admin, before the next up: skein volume export ${keptAs} | skein volume import --node ${shellWord(hostname)} --replace ${name}`,
    `  To free its space now: skein volume rm ${keptAs}`,
  ];
}
