// The rules by which a node without a leader restarts a container that has ended. The node cannot
// tell a lost quorum from a partition, so it assumes that a leader acts on the other side.
import { namesNode } from "../../model/constraint.ts";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  type Mount,
  type Task,
  type TaskStatus,
} from "../../model/generated/types.ts";
import { needsLease } from "../../model/node/leases.ts";
import { CONTAINER_STOPPED, RESTARTING } from "../../model/status/stored-texts.ts";
import { isExcused } from "../../model/task/health.ts";
import { acceptsAnyCopy } from "../../model/task/named-volumes.ts";
import { constraintsOf } from "../../model/task/requirements.ts";
import {
  failsLikeScript,
  restartDelayMs,
  type RestartPermit,
} from "../../model/task/restart-policy.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { mountKindOf } from "../../model/task/mount-kind.ts";
import { mountsWith } from "../../model/task/mount-policies.ts";
import { durationMs, timestampMs, timestampOf } from "../../model/time.ts";

const { NONE, ON_FAILURE } = RestartPolicy_RestartCondition;

/** Longer than an election, after which the new leader restarts the task. */
const LEADERLESS_MS = 5_000;
/** Without the leader's round trips, a delay of zero would be a tight loop. */
const MIN_DELAY_MS = 1_000;

export interface EndedTask {
  /** With its local status. */
  readonly task: Task;
  readonly permit: RestartPermit;
  /** The other tasks of its slot on this node. */
  readonly slotTasks: readonly Task[];
  /** Its volumes that were created by hand with a driver or options. */
  readonly externalVolumes: readonly string[];
  readonly endedForMs: number;
  readonly leaderlessForMs: number;
  readonly wallMs: number;
}

export type InPlaceStep =
  | { readonly kind: "refuse"; readonly because: string }
  | { readonly kind: "wait"; readonly inMs: number }
  | { readonly kind: "restart"; readonly status: TaskStatus; readonly permit: RestartPermit };

/** False for jobs, at-most-one tasks and standalone containers, and if the policy never restarts. */
export function canRestartInPlace(task: Task): boolean {
  const isServer = task.serviceId !== "" && task.jobIteration === undefined;
  return isServer && !needsLease(task) && task.spec.restart?.condition !== NONE;
}

export function nextInPlaceStep(ended: EndedTask): InPlaceStep {
  const { task, permit, wallMs } = ended;
  const because = policyRefusal(ended) ?? writerRefusal(ended);
  if (because !== undefined) return { kind: "refuse", because };
  const delayMs = Math.max(MIN_DELAY_MS, restartDelayMs(task));
  const inMs = Math.max(delayMs - ended.endedForMs, LEADERLESS_MS - ended.leaderlessForMs);
  if (inMs > 0) return { kind: "wait", inMs };

  const count = permit.count + 1;
  const maxAttempts = Number(task.spec.restart?.maxAttempts ?? 0);
  const timesMs = maxAttempts === 0 ? [] : [...permit.timesMs, wallMs].slice(-maxAttempts);
  const times = count === 1 ? "once" : `${count} times, last`;
  const note = `restarted in place without a leader ${times} after: ${task.status.err || "exit (0)"}`;
  // A leader that returns now must send no traffic before the container is healthy.
  const status = {
    ...task.status,
    state: TaskState.RUNNING,
    message: RESTARTING + note,
    err: CONTAINER_STOPPED,
    timestamp: timestampOf(wallMs),
  };
  return { kind: "restart", status, permit: { count, timesMs } };
}

function policyRefusal({ task, permit, slotTasks, wallMs }: EndedTask): string | undefined {
  const { condition, maxAttempts = 0, window } = task.spec.restart ?? {};
  const endedAtMs = timestampMs(task.status.timestamp);
  if (!hasExited(task)) return "it was stopped";
  const isFinished = task.status.state === TaskState.COMPLETE || failsLikeScript(task, endedAtMs);
  if (condition === ON_FAILURE && isFinished) return "it has finished";
  // Each earlier task that exited has used an attempt. Those of other nodes are unknown here.
  const earlierMs = slotTasks
    .filter((other) => hasExited(other) && other.specVersion?.index === task.specVersion?.index)
    .filter((other) => !isExcused(other))
    .map(({ status }) => timestampMs(status.timestamp));
  const windowMs = durationMs(window, 0);
  const sinceMs = windowMs > 0 ? Math.min(endedAtMs, wallMs) - windowMs : -Infinity;
  const used = [...earlierMs, ...permit.timesMs].filter((atMs) => atMs > sinceMs).length;
  return maxAttempts > 0 && used >= maxAttempts ? "it has used its restart attempts" : undefined;
}

function writerRefusal({ task, slotTasks, externalVolumes }: EndedTask): string | undefined {
  // Such a task may have started only because this container ended.
  const rival = slotTasks.find(({ status }) => !isTerminal(status.state));
  if (rival) return `task ${rival.id} has the same slot`;
  if (isTiedToNode(task)) return undefined;
  const shared = mountsWith("oneWriter", task.spec).find((mount) =>
    mayBeShared(task, mount, externalVolumes),
  );
  return shared && `a replacement on another node may write the storage of ${shared.target}`;
}

/** True if a replacement on another node could reach the mount's files. */
function mayBeShared(task: Task, mount: Mount, externalVolumes: readonly string[]): boolean {
  if (mountsWith("shared", task.spec).includes(mount)) return true;
  // The type of a directory's file system proves nothing: this node may export it.
  return mountKindOf(mount, task.spec) === "directory"
    ? acceptsAnyCopy(task)
    : externalVolumes.includes(mount.source);
}

/** True for a global task, which has slot 0, and for one whose constraints name its node. */
function isTiedToNode({ slot, spec }: Task): boolean {
  return slot === 0 || constraintsOf(spec).some(namesNode);
}

function hasExited({ status: { state } }: Task): boolean {
  return state === TaskState.COMPLETE || state === TaskState.FAILED;
}
