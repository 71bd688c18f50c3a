import type { Node } from "../../engine-api/node.ts";
import type { Info } from "../../engine-api/system.ts";
import type { EngineClient } from "../client.ts";
import { withView, writeKnownManagers } from "./known-managers.ts";

/** Binds the context to the cluster that its `host` manages now. Does nothing if it manages none. */
export async function learnManagers(
  client: EngineClient,
  path: string,
  host: string,
): Promise<void> {
  const swarm = (await client.get<Info>("/info").catch(() => undefined))?.Swarm;
  const clusterId = swarm?.Cluster?.ID;
  const nodeId = swarm?.NodeID;
  if (!clusterId || !nodeId) return;
  const nodes = await client.get<Node[]>("/nodes").catch(() => undefined);
  if (nodes)
    await writeKnownManagers(path, withView(undefined, host, host, { clusterId, nodeId, nodes }));
}
