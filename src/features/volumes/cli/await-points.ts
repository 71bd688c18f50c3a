import { listOf } from "../../../api/json/codec/values.ts";
import { ignoreNotFound } from "../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { inBackground, poll } from "../../../cli/progress/poll.ts";
import { counted } from "../../../model/board/text.ts";
import type { Point, VolumeSummary } from "../../../model/generated/types.ts";
import { volumePoint } from "../json/point-json.ts";
import { volumePath } from "./volume-client.ts";

const POLL_MS = 2_000;
/** For one point, which can be as large as the data. */
const STALL_MS = 600_000;

/** Waits until the volume needs no more points from the node. `advice` says how to do without them. */
export async function untilPointsCopied(
  context: CommandContext,
  volume: VolumeSummary,
  nodeId: string,
  advice: string,
): Promise<void> {
  const { client, clock, stdout, program } = context;
  if (!volume.history && !volume.standby) return;
  const name = escapeForTerminal(stdout, volume.name);
  const command = `${program} volume history ${name}`;
  // A standby may also have points that the home has deleted, and does not want back.
  const isAwaited = ({ nodeIds, formerNodeIds }: Point): boolean =>
    [...nodeIds, ...formerNodeIds].every((id) => id === nodeId) &&
    (nodeIds.length === 0 || !!volume.history?.awaited);
  const list = async (): Promise<readonly Point[]> => {
    const json = await client.get(`${volumePath(volume.name)}/points`).catch(ignoreNotFound);
    return listOf(volumePoint)
      .read(json ?? [], "")
      .filter(isAwaited);
  };
  let [left, sinceMs] = [0, clock.monotonicMs()];
  const isDone = ({ length }: readonly Point[]): boolean => {
    if (length > 0 && left === 0)
      stdout.write(`Copying ${counted(length, "earlier point")} of ${name}\n`);
    if (length !== left) [left, sinceMs] = [length, clock.monotonicMs()];
    return length === 0 || clock.monotonicMs() - sinceMs > STALL_MS;
  };
  await poll(context, { intervalMs: POLL_MS, interrupted: inBackground(command) }, list, isDone);
  if (left > 0)
    refuse(`${name} still lacks ${counted(left, "earlier point")}: see "${command}", or ${advice}`);
}
