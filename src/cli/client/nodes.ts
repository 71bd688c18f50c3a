import { reasonOf } from "../../base/errors.ts";
import { refuse } from "../command.ts";
import type { Node, NodeSpec } from "../engine-api/node.ts";
import type { Info } from "../engine-api/system.ts";
import type { EngineClient } from "./client.ts";

export function nodePath(name: string): string {
  return `/nodes/${encodeURIComponent(name)}`;
}

/** Finds a node by ID, name or ID prefix. "self" is the daemon's own node. */
export async function findNode(client: EngineClient, name: string): Promise<Node> {
  if (name !== "self") return client.get<Node>(nodePath(name));
  const { Swarm: swarm } = await client.get<Info>("/info");
  if (client.cluster?.usesSubstitute)
    refuse(`"self" would be ${client.host}, not the context's host: name the node`);
  const id = swarm?.NodeID ?? "";
  if (id !== "") return client.get<Node>(nodePath(id));
  // Outside a swarm, this request fails with the daemon's own error message.
  await client.get<Node[]>("/nodes");
  return refuse("this node does not know its own ID yet: try again, or name the node");
}

/** Retry limit for version conflicts. Every status report changes a node's version. */
const MAX_CONFLICTS = 10;

/** Updates a node's spec, retrying on conflicts. Does nothing if `change` returns undefined. */
export async function updateNode(
  client: EngineClient,
  name: string,
  change: (current: Node) => NodeSpec | undefined,
): Promise<void> {
  for (let conflicts = 0; ; conflicts++) {
    const current = await client.get<Node>(nodePath(name));
    const spec = change(current);
    if (spec === undefined) return;
    try {
      const query = { version: current.Version.Index };
      await client.post(`${nodePath(current.ID)}/update`, spec, { query });
      if (spec.Role === "manager" || current.Spec.Role === "manager")
        await client.cluster?.refresh("all");
      return;
    } catch (error) {
      const isConflict = reasonOf(error) === "outdated";
      if (!isConflict || conflicts === MAX_CONFLICTS) throw error;
    }
  }
}
