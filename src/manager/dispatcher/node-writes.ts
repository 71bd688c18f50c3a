import { deepEqual } from "../../base/object/deep-equal.ts";
import { OperationalError } from "../../base/errors.ts";
import { NodeStatus_State, TaskState, makeNodeStatus } from "../../model/generated/types.ts";
import type { Node, NodeDescription, NodeStatus, Task } from "../../model/generated/types.ts";
import { conditionOf } from "../../model/node/condition.ts";
import {
  RELEASE_FEATURES,
  FEATURES,
  featureLabels,
  hasFeature,
} from "../../model/node/features.ts";
import { findingOf, withFinding } from "../../model/node/findings.ts";
import { timestampOf } from "../../model/time.ts";
import { wireGuardKeyOf } from "../../model/node/wireguard-keys.ts";
import { LABELS } from "../../model/labels/table.ts";
import { displayName } from "../../model/node/node-name.ts";
import type { ReadTx, Store } from "../store/store.ts";
import { updateTask } from "../store/update-task.ts";
import { fullDiskOf, withFullDisk } from "../../model/disks/space.ts";

// The dispatcher's writes to node objects. Each resolves once its change is committed.

export interface Registration {
  readonly nodeId: string;
  readonly description: NodeDescription | undefined;
  /** The address the agent called from, without the port. */
  readonly address: string;
  /** The manager that forwards the agent's calls, if any. */
  readonly forwardedBy?: string | undefined;
}

/**
 * Marks the node READY. A new session always writes, because the commit proves that this manager is
 * still the leader: a deposed leader must not send assignments.
 */
export async function writeReady(store: Store, registration: Registration): Promise<void> {
  await store.update((tx) => {
    const node = requireNode(tx, registration.nodeId);
    checkKey(tx, registration);
    tx.update("node", withRegistration(node, registration));
  });
}

/**
 * Rejects a WireGuard key that another node uses. WireGuard identifies peers by key, so a duplicate
 * would misroute traffic.
 */
function checkKey(tx: ReadTx, { nodeId, description }: Registration): void {
  const key = wireGuardKeyOf({ description });
  const owner =
    key === "" ? undefined : tx.nodes.byWireGuardKey(key).find(({ id }) => id !== nodeId);
  if (!owner) return;
  throw new OperationalError(
    "permissionDenied",
    `Node ${nodeId} reports the WireGuard key of node ${owner.id} (${displayName(owner)}): ` +
      "each node needs its own key. Restart the machine to give it a new one",
  );
}

/** Like `writeReady` for a resumed session, but skips the write if nothing changed. */
export async function refreshReady(store: Store, registration: Registration): Promise<void> {
  const stored = store.view((tx) => requireNode(tx, registration.nodeId));
  if (!deepEqual(withRegistration(stored, registration), stored))
    await writeReady(store, registration);
}

function withRegistration(node: Node, registration: Registration): Node {
  const reported = { ...node, description: currentDescription(node, registration) };
  // Only a report of its disks clears the mark, so it must not outlast a hand-back.
  const reportsDisks = hasFeature(reported, FEATURES.cleanup);
  const marked = withFullDisk(reported, reportsDisks ? fullDiskOf(node) : undefined);
  // A node can neither write its own finding nor clear it.
  const finding = hasFeature(reported, FEATURES.symptoms) ? findingOf(node) : undefined;
  const current = withFinding(marked, finding).description;
  // The leader's loops compare by identity, and a new leader registers every node again.
  const description = deepEqual(current, node.description) ? node.description : current;
  const missing = LABELS.engineMissing.read(description?.engine?.labels);
  // A node without a working engine cannot run tasks, so it is DOWN.
  const state = missing === undefined ? NodeStatus_State.READY : NodeStatus_State.DOWN;
  const status = makeNodeStatus({ state, message: missing ?? "", addr: registration.address });
  return { ...node, status, description };
}

/**
 * Keeps the previous description while the node's engine is unreachable. The features of its release
 * do not depend on the engine, and change with an upgrade or downgrade.
 */
function currentDescription(
  { description: previous }: Node,
  { description: reported }: Registration,
): NodeDescription | undefined {
  const current = reported?.engine?.labels;
  if (current?.[LABELS.engineMissing.key] === undefined || !previous?.engine)
    return reported ?? previous;
  const ofRelease = featureLabels(RELEASE_FEATURES);
  const kept = Object.entries(previous.engine.labels).filter(
    ([key]) => !Object.hasOwn(ofRelease, key),
  );
  const labels = { ...Object.fromEntries(kept), ...current };
  return { ...previous, engine: { ...previous.engine, labels } };
}

/** Keep this text: older nodes match on it. */
const UNKNOWN_NODE = "is not part of this cluster";

export function requireNode(tx: ReadTx, nodeId: string): Node {
  const node = tx.nodes.get(nodeId);
  if (node !== undefined) return node;
  throw new OperationalError("notFound", `Node ${nodeId} ${UNKNOWN_NODE}`, {
    reason: "unknownNode",
  });
}

/** Keeps log entries small. */
const NODES_PER_WRITE = 200;

/**
 * Sets the state of the nodes. `stillApplies` is checked inside the transaction, because an agent
 * may reconnect while the write is queued.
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
          if (node === undefined || !stillApplies(nodeId)) continue;
          const message = nextMessage(node, status);
          if (message === undefined) continue;
          tx.update("node", { ...node, status: { ...node.status, ...status, message } });
        }
      },
      { divisible: true },
    );
  }
}

/** Returns undefined if nothing changes. A node that is down for a reported cause becomes silent by its message alone. */
function nextMessage(
  node: Node,
  { state, message }: Pick<NodeStatus, "state" | "message">,
): string | undefined {
  const condition = conditionOf(node);
  if (condition === "diskFailed") return `${message}, after a ${node.status.message}`;
  if (condition === "faulty") return `${message}, after it reported: ${node.status.message}`;
  if (condition === "rebooting") return `${message}, after it began a reboot`;
  return node.status.state === state ? undefined : message;
}

/** Keeps log entries small. */
const TASKS_PER_WRITE = 200;

/**
 * Marks the active tasks of a node ORPHANED and returns their number. A service's task that is
 * still wanted has no replacement, and stays for the node's return.
 */
export async function orphanTasks(
  store: Store,
  nodeId: string,
  author: { readonly managerId: string; readonly wallMs: number },
): Promise<number> {
  const isLost = (state: TaskState | undefined): boolean =>
    state !== undefined && state >= TaskState.ASSIGNED && state <= TaskState.RUNNING;
  const isKept = ({ serviceId, desiredState }: Task): boolean =>
    serviceId !== "" && desiredState < TaskState.SHUTDOWN;
  const lost = store.view((tx) =>
    tx.tasks.onNode(nodeId).filter((task) => isLost(task.status.state) && !isKept(task)),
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
          updateTask(tx, { ...task, status });
        }
      },
      { divisible: true },
    );
  }
  return lost.length;
}
