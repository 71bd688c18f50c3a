import { OperationalError } from "../../../base/errors.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { escapeControls } from "../../../cli/format/terminal-text.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { isConnected, isUp } from "../../../model/node/condition.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { instantText } from "../../../model/time.ts";
import { useCopy } from "../../volumes/cli/surviving-copies.ts";
import { homeOf, listVolumes, volumePath } from "../../volumes/cli/volume-client.ts";
import { volumeSummary } from "../../volumes/json/volume-json.ts";
import { newestCopyOf, type NewestCopy } from "../core/newest-copy.ts";
import { outcomeText } from "./failover.ts";

interface Outcome {
  /** Why volumes still wait, each with the ways out. */
  readonly problems: readonly string[];
  /** The services that mount only volumes with a home that works. */
  readonly services: readonly string[];
}

/** Gives the volumes of the nodes `offIds` their newest copies. The user has confirmed that those nodes are off. */
export async function failOverLostHomes(
  context: CommandContext,
  offIds: readonly string[],
  yes: boolean,
): Promise<Outcome> {
  const reasons = new Map<string, string>();
  // Each failover changes a whole pool, and a home may return during a question.
  for (;;) {
    const nodes = await context.client.get<Node[]>("/nodes");
    const all = (await listVolumes(context.client)).filter(
      (each) => homeOf(each) && !isAnchor(each.name),
    );
    const lost = all.filter(
      (each) => !isConnected(nodes.find(({ ID }) => ID === homeOf(each)?.nodeId)),
    );
    const volume = lost.find(({ name }) => !reasons.has(name));
    if (!volume) return outcomeOf(all, lost, reasons);
    const upIds = nodes.filter(isUp).map(({ ID }) => ID);
    const copy = offIds.includes(homeOf(volume)?.nodeId ?? "")
      ? copyOfPool(volume, lost, upIds)
      : "its host may still be running";
    const reason = typeof copy === "string" ? copy : await failOver(context, volume, copy, yes);
    for (const name of [volume.name, ...(typeof copy === "string" ? [] : copy.volumes)])
      reasons.set(name, reason);
  }
}

/** A doubt about one volume applies to all that fail over with it. */
function copyOfPool(
  volume: VolumeSummary,
  lost: readonly VolumeSummary[],
  upIds: readonly string[],
): NewestCopy | string {
  const copy = newestCopyOf(volume, upIds);
  if (typeof copy === "string") return copy;
  const doubtful = lost.find(
    (each) => copy.volumes.includes(each.name) && typeof newestCopyOf(each, upIds) === "string",
  );
  return doubtful ? `it shares its pool with ${doubtful.name}` : copy;
}

/** Returns the reason to give if the volume still waits afterwards. */
async function failOver(
  context: CommandContext,
  { name }: VolumeSummary,
  copy: NewestCopy,
  yes: boolean,
): Promise<string> {
  const { client, stdout } = context;
  const print = (line: string): void => stdout.write(`${escapeControls(line)}\n`);
  const names = copy.volumes.join(", ");
  print(`The newest copy of ${names} is on ${copy.hostname}, from ${instantText(copy.copiedMs)}.`);
  if (!yes && (await confirm(context, "Use it, without any later writes?")) !== true)
    return "you have declined its copy";
  try {
    if (copy.survivor) await useCopy(context, name, copy.survivor);
    else {
      const after = await client.post<unknown>(`${volumePath(name)}/failover`, undefined);
      print(outcomeText(volumeSummary.read(after, ""), names));
    }
    return "its new home is down";
  } catch (error) {
    if (!(error instanceof OperationalError) || ["cancelled", "unavailable"].includes(error.code))
      throw error;
    return error.message;
  }
}

function outcomeOf(
  all: readonly VolumeSummary[],
  lost: readonly VolumeSummary[],
  reasons: ReadonlyMap<string, string>,
): Outcome {
  const waiting = all.filter(
    (each) => each.services.length > 0 && (lost.includes(each) || each.problem !== ""),
  );
  const blocked = waiting.flatMap(({ services }) => services);
  return {
    problems: waiting
      .flatMap(({ name, problem }) => [
        ...(reasons.has(name) ? [`${name} has not failed over: ${reasons.get(name) ?? ""}`] : []),
        ...(problem === "" ? [] : [problem]),
      ])
      .map(escapeControls),
    services: [...new Set(all.flatMap(({ services }) => services))].filter(
      (name) => !blocked.includes(name),
    ),
  };
}
