import { deepEqual } from "../../base/object/deep-equal.ts";
import { OperationalError } from "../../base/errors.ts";
import { NodeStatus_State, TaskState, makeNodeStatus } from "../../model/generated/types.ts";
import type { Node, NodeDescription, NodeStatus } from "../../model/generated/types.ts";
import { ENGINE_MISSING_LABEL } from "../../model/labels/engine-kind.ts";
import { timestampOf } from "../../model/time.ts";
import { wireGuardKeyOf } from "../../model/labels/wireguard-keys.ts";
import type { ReadTx, Store } from "../store/store.ts";

// What the dispatcher writes about nodes. Every function resolves once its change is committed.

/** What an agent said about its node when it registered. */
export interface Registration {
  readonly nodeId: string;
  readonly description: NodeDescription | undefined;
  /** The address the agent called from, without the port. */
  readonly address: string;
  /** The manager that its calls come through, if that is another one. */
  readonly forwardedBy: string | undefined;
}

/**
 * The node is there. A first registration is always written, for the commit proves that this
 * manager still leads: a deposed one that does not know it yet must not tell agents what to run.
 */
export async function writeReady(store: Store, registration: Registration): Promise<void> {
  await store.update((tx) => {
    const node = requireNode(tx, registration.nodeId);
    checkKey(tx, registration);
    tx.update("node", withRegistration(node, registration));
  });
}

/**
 * Refuses a WireGuard key that another node has. Peers are known by their keys: the others would send the traffic of
 * one node to the other.
 */
function checkKey(tx: ReadTx, { nodeId, description }: Registration): void {
  const key = wireGuardKeyOf({ description });
  const owner =
    key === "" ? undefined : tx.nodes.byWireGuardKey(key).find(({ id }) => id !== nodeId);
  if (!owner) return;
  throw new OperationalError(
    "permissionDenied",
    `Node ${nodeId} reports the WireGuard key of node ${owner.id} (${owner.description?.hostname ?? ""}): ` +
      "each node needs its own key. Restart the machine to give it a new one",
  );
}

/** The agent of a session came back: nothing is written that the cluster knows already. */
export async function refreshReady(store: Store, registration: Registration): Promise<void> {
  const stored = store.view((tx) => requireNode(tx, registration.nodeId));
  if (!deepEqual(withRegistration(stored, registration), stored))
    await writeReady(store, registration);
}

function withRegistration(node: Node, registration: Registration): Node {
  const description = currentDescription(node, registration);
  const missing = description?.engine?.labels[ENGINE_MISSING_LABEL];
  // The node can run nothing, though its agent is there.
  const state = missing === undefined ? NodeStatus_State.READY : NodeStatus_State.DOWN;
  const status = makeNodeStatus({ state, message: missing ?? "", addr: registration.address });
  return { ...node, status, description };
}

/** A node whose engine does not answer cannot describe itself, so the last description is kept. */
function currentDescription(
  { description: previous }: Node,
  { description: reported }: Registration,
): NodeDescription | undefined {
  const missing = reported?.engine?.labels[ENGINE_MISSING_LABEL];
  if (missing === undefined || !previous?.engine) return reported ?? previous;
  const labels = { ...previous.engine.labels, [ENGINE_MISSING_LABEL]: missing };
  return { ...previous, engine: { ...previous.engine, labels } };
}

/** End of the error for a node that the cluster does not have; the node itself looks for it. */
export const UNKNOWN_NODE = "is not part of this cluster";

/** The node, which a call is about. Throws `notFound`. */
export function requireNode(tx: ReadTx, nodeId: string): Node {
  const node = tx.nodes.get(nodeId);
  if (node !== undefined) return node;
  throw new OperationalError("notFound", `Node ${nodeId} ${UNKNOWN_NODE}`, {
    reason: "unknownNode",
  });
}

/** Nodes written in one transaction. */
const NODES_PER_WRITE = 200;

/**
 * Gives the nodes a state, unless `still` says at the last moment that it is not so any more: an
 * agent may have come back while its node's death was waiting to be written.
 */
export async function writeState(
  store: Store,
  nodeIds: readonly string[],
  status: Pick<NodeStatus, "state" | "message">,
  stillApplies: (nodeId: string) => boolean,
): Promise<void> {
  for (let from = 0; from < nodeIds.length; from += NODES_PER_WRITE) {
    const chunk = nodeIds.slice(from, from + NODES_PER_WRITE);
    await store.update(
      (tx) => {
        for (const nodeId of chunk) {
          const node = tx.nodes.get(nodeId);
          if (node === undefined || !stillApplies(nodeId) || node.status?.state === status.state)
            continue;
          tx.update("node", {
            ...node,
            status: { ...(node.status ?? makeNodeStatus()), ...status },
          });
        }
      },
      { divisible: true },
    );
  }
}

/** Tasks written in one transaction. */
const TASKS_PER_WRITE = 200;

/** Gives up the tasks of a node that has been down for too long. */
export async function orphanTasks(
  store: Store,
  nodeId: string,
  author: { readonly managerId: string; readonly wallMs: number },
): Promise<number> {
  const isLost = (state: TaskState | undefined): boolean =>
    state !== undefined && state >= TaskState.ASSIGNED && state <= TaskState.RUNNING;
  const lost = store.view((tx) =>
    tx.tasks.onNode(nodeId).filter(({ status }) => isLost(status?.state)),
  );
  const timestamp = timestampOf(author.wallMs);
  for (let from = 0; from < lost.length; from += TASKS_PER_WRITE) {
    const chunk = lost.slice(from, from + TASKS_PER_WRITE);
    await store.update(
      (tx) => {
        for (const { id } of chunk) {
          const task = tx.tasks.get(id);
          if (task?.status === undefined || !isLost(task.status.state)) continue;
          const status = {
            ...task.status,
            state: TaskState.ORPHANED,
            message: "task's node has been down for too long",
            timestamp,
            appliedBy: author.managerId,
            appliedAt: timestamp,
          };
          tx.update("task", { ...task, status });
        }
      },
      { divisible: true },
    );
  }
  return lost.length;
}
