// `node add` is the way to install a host, and leaves an empty cluster there. A restore replaces that.

import type { EngineClient } from "../../../cli/client/client.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import { askOnTerminal } from "../../../cli/prompts/confirm.ts";
import { homeOf, listVolumes } from "../../volumes/cli/volume-client.ts";
import { fetchOverview } from "./follow.ts";

/** True if the manager's cluster has no services, secrets, configs, data or backups. */
export async function isEmptyCluster(client: EngineClient): Promise<boolean> {
  for (const path of ["/services", "/secrets", "/configs"])
    if ((await client.get<unknown[]>(path)).length > 0) return false;
  if ((await listVolumes(client)).some(homeOf)) return false;
  return !(await fetchOverview(client)).settings?.location;
}

export async function leaveCluster(client: EngineClient): Promise<void> {
  await client.post("/swarm/leave", undefined, { query: { force: 1 } });
}

/** Returns the address that the node had, if it has left. In any other cluster, the daemon refuses the restore. */
export async function leaveIfEmpty(
  context: CommandContext,
  yes: boolean | undefined,
): Promise<string | undefined> {
  const { client, stdout } = context;
  const { Name: name = client.host, Swarm: swarm } = await client.get<Info>("/info");
  if (swarm?.ControlAvailable !== true || !(await isEmptyCluster(client))) return undefined;
  if ((await client.get<Node[]>("/nodes")).length > 1)
    refuse(
      `${name} is in an empty cluster with other nodes. To replace that cluster, add the logins of all its hosts to this command, as in root@host1 root@host2`,
    );
  if (yes !== true) await askOnTerminal(context, [], `Replace the empty cluster on ${name}?`);
  await leaveCluster(client);
  stdout.write(`Left the empty cluster on ${name}.\n`);
  return swarm.NodeAddr;
}
