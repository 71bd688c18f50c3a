// The part of `skein node reboot` that moves volumes to their standbys.

import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { moveVolume, volumesAt } from "../../volumes/cli/volume-client.ts";

export async function servicesOn(
  context: CommandContext,
  nodeId: string,
): Promise<readonly string[]> {
  const volumes = await movableVolumes(context, nodeId);
  return [...new Set(volumes.flatMap(({ services }) => services))].sort();
}

export async function moveOff(
  context: CommandContext,
  nodeId: string,
  say: (text: string) => void,
): Promise<void> {
  const tried = new Set<string>();
  for (const { name, standby } of await movableVolumes(context, nodeId)) {
    if (!standby || tried.has(name)) continue;
    for (const each of standby.volumes) tried.add(each);
    say(`Moving ${standby.volumes.join(", ")} to the standby on ${standby.hostname}`);
    try {
      for await (const { step } of moveVolume(context.client, name, { node: standby.nodeId }))
        if (step === "moved") break;
    } catch (error) {
      if (!(error instanceof OperationalError) || errorCodeOf(error) === "cancelled") throw error;
      say(`${name} stays, and waits for the reboot: ${messageOf(error)}`);
    }
  }
}

async function movableVolumes(
  { client }: CommandContext,
  nodeId: string,
): Promise<readonly VolumeSummary[]> {
  const volumes = await volumesAt(client, nodeId);
  return volumes.filter(
    ({ standby, services }) => services.length > 0 && (standby?.copiedMs ?? 0) > 0,
  );
}
