import { reasonOf } from "../../base/errors.ts";
import { isUp } from "../../model/node/condition.ts";
import { nodePath, updateNode } from "../client/nodes.ts";
import type { CommandContext } from "../command.ts";
import type { Node, NodeSpec } from "../engine-api/node.ts";
import { EXIT, ExitError } from "../exit.ts";

const MAX_WAIT_MS = 60_000;
const PAUSE_MS = 500;

/**
 * Applies a `change` that makes the node a worker, once the promoted nodes are managers and have its
 * images. After the time limit, the leader decides without them.
 */
export async function demoteNode(
  context: CommandContext,
  name: string,
  change: (current: Node) => NodeSpec | undefined,
): Promise<void> {
  const { client, clock, interrupt, stderr } = context;
  const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
  for (let isFirst = true; !interrupt.aborted; isFirst = false) {
    const mayWait = clock.monotonicMs() < deadlineMs;
    if (!mayWait || !(await awaitsSuccessor(context, name))) {
      try {
        await updateNode(client, name, change);
        return;
      } catch (error) {
        // This refusal has changed nothing, so the request can be repeated.
        if (!mayWait || reasonOf(error) !== "noSuccessor") throw error;
      }
    }
    if (isFirst) stderr.write(`Waiting for the successor of ${name}\n`);
    await clock.sleep(PAUSE_MS, interrupt);
  }
  throw new ExitError(`${name} was not demoted.`, EXIT.interrupted);
}

/** An unreachable manager is demoted at once, because that only helps the quorum. */
async function awaitsSuccessor({ client }: CommandContext, name: string): Promise<boolean> {
  const { Spec: spec, ManagerStatus: manager } = await client.get<Node>(nodePath(name));
  if (spec.Role !== "manager" || manager?.Reachability !== "reachable") return false;
  return (await client.get<Node[]>("/nodes")).some(
    (node) => node.Spec.Role === "manager" && isUp(node) && !node.ManagerStatus,
  );
}
