// Points stay in the pools that took them, so they end when both nodes of a volume have changed.

import { OperationalError, ignoreNotFound } from "../../../base/errors.ts";
import { groupBy } from "../../../base/object/group-by.ts";
import { listNames } from "../../../base/text.ts";
import { listOf } from "../../../api/json/codec/values.ts";
import { nodePath } from "../../../cli/client/nodes.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { askOnTerminal } from "../../../cli/prompts/confirm.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { pointsText } from "../../../model/status/history-status.ts";
import { isReplacedNameOf } from "../../../model/task/replaced-name.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { volumePoint } from "../json/point-json.ts";
import { getVolumes, homeOf, volumePath } from "./volume-client.ts";

/** A host whose disk hangs must not delay its own drain. */
const LIST_MS = 5_000;

interface PoolChange {
  readonly volume: VolumeSummary;
  /** The nodes whose pools stay in use. */
  readonly keptIds: readonly (string | undefined)[];
  readonly advice?: string;
}

/** Names the points that only this node has, and asks on a terminal. */
export async function confirmDrainedPoints(
  context: CommandContext,
  nodeId: string,
  { moveVolumes = false }: { readonly moveVolumes?: boolean | undefined },
): Promise<void> {
  const all = (await optional(context, getVolumes(context.client))) ?? [];
  const pools = groupBy(all.filter(mayHavePoints), (each) => namesOf(each).join());
  const changes = [...pools.values()].flatMap((volumes) => {
    const [volume] = volumes;
    if (!volume) return [];
    const [homeId, standbyId] = [homeOf(volume)?.nodeId, standbyIdOf(volume)];
    const moves =
      (moveVolumes || standbyId !== undefined) &&
      volumes.some(({ services }) => services.length > 0);
    if (standbyId !== nodeId && !(homeId === nodeId && moves)) return [];
    const keptIds = [homeId, standbyId].filter((id) => id !== nodeId);
    return { volume, keptIds, advice: ". To keep them, use --availability pause instead" };
  });
  await confirmLosses(context, "drain", changes);
}

/** Names the points that a move leaves behind, and asks on a terminal. */
export async function confirmMovedPoints(
  context: CommandContext,
  name: string,
  { node, join = false }: { readonly node: string | undefined; readonly join: boolean | undefined },
): Promise<void> {
  const all = (await optional(context, getVolumes(context.client))) ?? [];
  const volume = all.find((each) => each.name === name);
  if (!volume || !mayHavePoints(volume)) return;
  if (join) return confirmLosses(context, "move", [{ volume, keptIds: [] }]);
  const [homeId, standbyId] = [homeOf(volume)?.nodeId, standbyIdOf(volume)];
  const targetId =
    node === undefined
      ? standbyId
      : (await context.client.get<Node>(nodePath(node)).catch(ignoreNotFound))?.ID;
  // The leader refuses these.
  if (node !== undefined && [undefined, homeId].includes(targetId)) return;
  const namesOn = (id: string | undefined): readonly string[] =>
    all.flatMap((each) => (each.copies.some(({ nodeId }) => nodeId === id) ? each.name : []));
  const names = namesOf(volume);
  const isPlain =
    standbyId === undefined ||
    (targetId !== standbyId && namesOn(targetId).some((each) => names.includes(each)));
  if (isPlain) return confirmLosses(context, "move", [{ volume, keptIds: [] }]);
  // These keep the former home from becoming the standby.
  const replaced = namesOn(homeId).filter((each) =>
    names.some((own) => isReplacedNameOf(own, each)),
  );
  const advice = `. The home keeps its points if you first delete the data that a restore has replaced: "skein volume rm ${replaced.join(" ")}"`;
  await confirmLosses(context, "move", [
    replaced.length > 0
      ? { volume, keptIds: [targetId], advice }
      : { volume, keptIds: [targetId, homeId] },
  ]);
}

async function confirmLosses(
  context: CommandContext,
  action: string,
  changes: readonly PoolChange[],
): Promise<void> {
  const { clock, stderr } = context;
  const endMs = clock.monotonicMs() + LIST_MS;
  let hasLoss = false;
  for (const change of changes) {
    const lost = await lostPoints(context, change, endMs - clock.monotonicMs());
    if (lost === undefined) continue;
    hasLoss = true;
    const text = `${listNames(namesOf(change.volume))}: this ${action} can delete ${lost}${change.advice ?? ""}`;
    stderr.write(`WARNING: ${escapeForTerminal(stderr, text)}\n`);
  }
  if (hasLoss) await askOnTerminal(context, [], "Give up these points?");
}

async function lostPoints(
  context: CommandContext,
  { volume, keptIds }: PoolChange,
  limitMs: number,
): Promise<string | undefined> {
  const { client, clock, interrupt } = context;
  const list = (signal: AbortSignal): Promise<unknown> =>
    client.get(`${volumePath(volume.name)}/points`, {}, {}, signal);
  const json =
    limitMs > 0
      ? await optional(context, withDeadline(clock, limitMs, interrupt, list))
      : undefined;
  if (json === undefined) return volume.history && "points, which the nodes have not listed";
  const times = listOf(volumePoint)
    .read(json, "")
    .flatMap(({ nodeIds, takenMs }) => (nodeIds.some((id) => keptIds.includes(id)) ? [] : takenMs));
  if (times.length === 0) return undefined;
  return pointsText({
    count: times.length,
    oldestMs: Math.min(...times),
    newestMs: Math.max(...times),
  });
}

/** A new home reports its history only with its first point. */
function mayHavePoints({ history, standby }: VolumeSummary): boolean {
  return (history ?? standby) !== undefined;
}

function standbyIdOf({ standby }: VolumeSummary): string | undefined {
  return standby?.copiedMs ? standby.nodeId : undefined;
}

function namesOf({ name, standby }: VolumeSummary): readonly string[] {
  return standby?.copiedMs ? standby.volumes : [name];
}

/** A request that serves only a warning must not fail the command. */
function optional<T>({ interrupt }: CommandContext, request: Promise<T>): Promise<T | undefined> {
  return request.catch((error: unknown): undefined => {
    if (interrupt.aborted || !(error instanceof OperationalError)) throw error;
  });
}
