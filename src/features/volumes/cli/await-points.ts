import { listOf } from "../../../api/json/codec/values.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { inBackground, isTransient, poll } from "../../../cli/progress/poll.ts";
import { counted } from "../../../model/board/text.ts";
import { volumePoint } from "../json/point-json.ts";
import { homeOf, listVolumes, volumePath } from "./volume-client.ts";
import { OperationalError } from "../../../base/errors.ts";
import { askOnTerminal } from "../../../cli/prompts/confirm.ts";
import type { Point } from "../../../model/generated/types.ts";

const POLL_MS = 2_000;
/** For one point, which can be as large as the data. */
const STALL_MS = 600_000;

/** Waits until a node that is being emptied has no point that the others lack. Warns if that makes no progress. */
export async function untilPointsCopied(context: CommandContext, nodeId: string): Promise<void> {
  const { client, clock, stderr, program } = context;
  for (const volume of await listVolumes(client)) {
    // No point reaches a home that has a problem.
    if (!volume.standby || volume.problem !== "" || homeOf(volume)?.nodeId === nodeId) continue;
    const name = escapeForTerminal(stderr, volume.name);
    const command = `${program} volume history ${name}`;
    let [left, sinceMs] = [0, clock.monotonicMs()];
    const isDone = ({ length: count }: readonly Point[]): boolean => {
      if (count > 0 && left === 0)
        stderr.write(`Copying ${counted(count, "earlier point")} of ${name}\n`);
      if (count !== left) [left, sinceMs] = [count, clock.monotonicMs()];
      return count === 0 || clock.monotonicMs() - sinceMs > STALL_MS;
    };
    const options = { intervalMs: POLL_MS, interrupted: inBackground(command) };
    await poll(context, options, () => pointsOnlyOn(context, volume.name, nodeId), isDone);
    if (left === 0) continue;
    stderr.write(
      `WARNING: only this node has ${counted(left, "point")} of ${name}: see "${command}"\n`,
    );
    await askOnTerminal(context, [], "Continue without them?");
  }
}

async function pointsOnlyOn(
  { client }: CommandContext,
  name: string,
  nodeId: string,
): Promise<readonly Point[]> {
  const json = await client.get(`${volumePath(name)}/points`).catch((error: unknown) => {
    // The leader runs an earlier release, or the volume's home has a problem of its own.
    if (isTransient(error) || !(error instanceof OperationalError) || error.code === "cancelled")
      throw error;
    return [];
  });
  return listOf(volumePoint)
    .read(json, "")
    .filter(({ nodeIds, formerNodeIds }) =>
      [...nodeIds, ...formerNodeIds].every((id) => id === nodeId),
    );
}
