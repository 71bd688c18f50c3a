import { ignoreNotFound } from "../../../base/errors.ts";
import { nodePath, updateNode } from "../../../cli/client/nodes.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { nameOf } from "../core/nodes.ts";
import { demotedSpec } from "../core/succession.ts";
import { waitFor } from "./host-loop.ts";

const DEMOTION_MS = 60_000;

/** Returns once the node has left the Raft group. Does nothing for a worker. */
export async function demoteNode(context: CommandContext, node: Node): Promise<void> {
  const { client } = context;
  const managers = (await client.get<Node[]>("/nodes")).filter((each) => each.ManagerStatus);
  await updateNode(client, node.ID, ({ Spec }) => demotedSpec(Spec, managers.length));
  const wait = {
    what: `the demotion of ${nameOf(node)}`,
    limitMs: DEMOTION_MS,
    advice: "See 'skein node ls'.",
  };
  await waitFor(context, wait, async () =>
    (await client.get<Node>(nodePath(node.ID))).ManagerStatus ? "it is still a manager" : undefined,
  );
}

/** The daemon refuses this if the node has returned. */
export async function removeLostNode(
  { client, stdout }: CommandContext,
  node: Node,
): Promise<void> {
  await client.delete(nodePath(node.ID)).catch(ignoreNotFound);
  stdout.write(`Removed the lost node ${nameOf(node)} (${node.ID}).\n`);
}
