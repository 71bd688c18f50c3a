// A hold empties a node for a reboot or an exchange of its agent, and keeps the tasks' slots for that
// node. It consists of a label and a pause, because Docker's managers preserve both.

import {
  NodeSpec_Availability,
  TaskState,
  type Node,
  type NodeSpec,
  type Task,
} from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { failedBeforeRunning } from "../status/stored-texts.ts";

const { ACTIVE, PAUSE, DRAIN } = NodeSpec_Availability;
export const AVAILABILITIES = { [ACTIVE]: "active", [PAUSE]: "pause", [DRAIN]: "drain" } as const;

/** A new agent creates all networks and containers at once, and an engine may lose a race there. */
const MAX_ATTEMPTS = 3;

/** Also true for a drained node, whose tasks leave instead of waiting. */
export function hasHoldLabel({ spec }: Pick<Node, "spec">): boolean {
  return LABELS.hold.read(spec.annotations.labels) !== undefined;
}

/** False during a hold, from which the node returns. */
export function isDrainedByUser(node: Node): boolean {
  return node.spec.availability === DRAIN && !hasHoldLabel(node);
}

/** The node returns from such a hold with the same agent. */
export function isRebooting(node: Node): boolean {
  return hasHoldLabel(node) && LABELS.reboot.isSet(node.spec.annotations.labels);
}

/** True if the plan of the node's reboot did not list the service as down. */
export function mustStayUp({ spec }: Node, serviceId: string): boolean {
  const [, , ...ids] = LABELS.reboot.read(spec.annotations.labels)?.split(" ") ?? [];
  return ids.includes(serviceId);
}

export function cancelledRebootSpec(spec: NodeSpec, reason: string): NodeSpec {
  const { [LABELS.reboot.key]: _cancelled, ...others } = spec.annotations.labels;
  const labels = { ...others, [LABELS.rebootFailure.key]: reason };
  return releasedSpec({ ...spec, annotations: { ...spec.annotations, labels } });
}

export function isHeld(node: Node | undefined): boolean {
  return node?.spec.availability === PAUSE && hasHoldLabel(node);
}

/** Starts a hold. The label records the availability to restore. */
export function heldSpec(spec: NodeSpec): NodeSpec {
  if (spec.availability !== ACTIVE && hasHoldLabel({ spec })) return spec;
  const { [LABELS.reboot.key]: _abandoned, ...others } = spec.annotations.labels;
  const labels = { ...others, [LABELS.hold.key]: AVAILABILITIES[spec.availability] };
  const availability = spec.availability === DRAIN ? DRAIN : PAUSE;
  return { ...spec, annotations: { ...spec.annotations, labels }, availability };
}

/** Starts a hold for an exchange of the node's program, during which Raft forgets a manager's address. */
export function switchingSpec(spec: NodeSpec, managerAddress: string | undefined): NodeSpec {
  const held = heldSpec(spec);
  if (!managerAddress) return held;
  const labels = { ...held.annotations.labels, [LABELS.heldAddress.key]: managerAddress };
  return { ...held, annotations: { ...held.annotations, labels } };
}

/** Ends a hold. An availability that the operator has set during the hold stays. */
export function releasedSpec(spec: NodeSpec): NodeSpec {
  const {
    [LABELS.hold.key]: former,
    [LABELS.heldAddress.key]: _address,
    ...labels
  } = spec.annotations.labels;
  if (former === undefined) return spec;
  const wasPausedByHold = former === AVAILABILITIES[ACTIVE] && spec.availability === PAUSE;
  const availability = wasPausedByHold ? ACTIVE : spec.availability;
  return { ...spec, annotations: { ...spec.annotations, labels }, availability };
}

/** Returns the id of the task that a hold replaced with this one. */
export function heldTaskOf({ annotations }: Task): string | undefined {
  return LABELS.heldTask.read(annotations.labels);
}

/** Counts from 1 for the successors of a hold on their predecessor's node. 0 for other tasks. */
export function attemptOf({ annotations }: Task): number {
  return Number(LABELS.heldAttempt.read(annotations.labels) ?? 0);
}

/**
 * True if a successor could not start, and gets another attempt on its node. The restart policy would
 * give it up, or move it away from its volume.
 */
export function isRetriedSuccessor(task: Task): boolean {
  const { state } = task.status;
  if (state !== TaskState.FAILED && state !== TaskState.REJECTED) return false;
  return failedBeforeRunning(task.status) && attemptOf(task) > 0 && attemptOf(task) < MAX_ATTEMPTS;
}

/** True if a hold has preassigned the task to its predecessor's node, which has not received it yet. */
export function isWaitingSuccessor(task: Task): boolean {
  return (
    task.status.state < TaskState.ASSIGNED &&
    task.nodeId !== "" &&
    task.desiredState < TaskState.SHUTDOWN &&
    heldTaskOf(task) !== undefined
  );
}

export interface HoldProgress {
  /** Tasks that have not stopped. The agent may be exchanged when a held node has none. */
  readonly live: readonly Task[];
  /** Successors that do not run yet. */
  readonly waiting: readonly Task[];
}

/** `tasks` are those of one node, including its network attachments. */
export function holdProgress(tasks: readonly Task[]): HoldProgress {
  return {
    live: tasks.filter(
      ({ status }) => status.state >= TaskState.ASSIGNED && status.state <= TaskState.RUNNING,
    ),
    waiting: tasks.filter(
      (task) =>
        heldTaskOf(task) !== undefined &&
        task.desiredState < TaskState.SHUTDOWN &&
        (task.status.state < TaskState.RUNNING || isRetriedSuccessor(task)),
    ),
  };
}
