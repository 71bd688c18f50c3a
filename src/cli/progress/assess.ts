import { LABELS } from "../../model/labels/table.ts";
import { isDown } from "../../model/node/condition.ts";
import { troubleIn } from "../../model/status/stored-texts.ts";
import type { Labels } from "../engine-api/common.ts";
import type { Node } from "../engine-api/node.ts";
import type { Service } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";
import { timeOrder } from "../format/ago.ts";
import { isCurrent } from "./task-failure.ts";
import { listNames } from "../../base/text.ts";
import { hasTrigger } from "../../model/task/service-mode.ts";

/** Longest list of node names in a message. */
const MAX_NAMES = 3;

/** Task states in lifecycle order. Tasks in other states are ignored. */
const STATES = [
  "new",
  "allocated",
  "pending",
  "assigned",
  "accepted",
  "preparing",
  "ready",
  "starting",
  "running",
  "complete",
  "shutdown",
  "failed",
  "rejected",
] as const;

type LabelledTask = Task & { readonly Labels?: Labels };

/** Target state: "running" for services, "complete" for jobs. */
type Goal = "running" | "complete";

/** Progress of a slot's current task. */
export interface SlotView {
  /** The slot's number, or the node's id for a global service. */
  readonly key: string;
  readonly state: string;
  /** Progress towards the target state, from 0 to 1. */
  readonly share: number;
  readonly error?: string;
  /** Error of the slot's previous task. Set only if the current task has no error. */
  readonly earlierError?: string;
}

/** Progress of a service towards its desired state. */
export interface Assessment {
  readonly done: number;
  /** Undefined for a global service that has no tasks yet. */
  readonly wanted: number | undefined;
  readonly slots: readonly SlotView[];
  readonly converged: boolean;
  readonly isJob: boolean;
  /** True for an incomplete job whose tasks have all terminated. */
  readonly isStuck: boolean;
  /** Tasks that should run on nodes that are down. Their states are stale. */
  readonly lost?: readonly LostTask[];
  /** Result of `describePulls` while an update is between batches. */
  readonly pulls?: string | undefined;
}

export interface LostTask {
  readonly id: string;
  readonly node: string;
  /** True if the service cannot converge until the node returns or the task is replaced. */
  readonly isAwaited: boolean;
}

/**
 * Computes progress from the tasks of the service's current spec. Ignores tasks on down nodes and
 * tasks that are being shut down.
 * Source: docker, cli/command/service/progress/progress.go.
 */
export function assess(
  service: Service,
  tasks: readonly Task[],
  nodes: readonly Node[],
): Assessment {
  const { Mode: mode = {} } = service.Spec;
  const isJob = mode.ReplicatedJob !== undefined || mode.GlobalJob !== undefined;
  const isGlobal = mode.Global !== undefined || mode.GlobalJob !== undefined;
  const iteration = service.JobStatus?.JobIteration?.Index ?? 0;
  const eligibleNodeIds = new Set(
    nodes.filter((node) => isEligibleNode(node, isGlobal)).map((node) => node.ID),
  );
  const latest = tasks.filter(({ JobIteration: job }) => !isJob || (job?.Index ?? 0) === iteration);
  const eligible = latest.filter(({ NodeID: nodeId = "", Status: status }) => {
    // A replicated job does not repeat the work of a node that has since gone.
    if (mode.ReplicatedJob && status.State === "complete") return true;
    return nodeId === "" ? !isGlobal : eligibleNodeIds.has(nodeId);
  });
  const bySlot = currentTasks(eligible, isGlobal);
  const lost = lostTasks(latest, nodes, (task) => {
    const successor = bySlot.get(slotKey(task, isGlobal));
    return !isGlobal && !(successor && isCurrent(successor));
  });
  const isAwaiting = lost.some(({ isAwaited }) => isAwaited);
  const goal = isJob ? "complete" : "running";
  const done = [...bySlot.values()].filter((task) => isDone(task, goal)).length;
  const wanted = isGlobal
    ? bySlot.size || undefined
    : Number(mode.ReplicatedJob?.TotalCompletions ?? mode.Replicated?.Replicas ?? 1);
  return {
    done,
    wanted,
    slots: [...bySlot]
      .filter(([, task]) => isDisplayed(task, goal))
      .map(([key, task]) => viewOf(key, task, eligible, { goal, isGlobal })),
    converged: done === wanted,
    isJob,
    isStuck:
      isJob &&
      done !== wanted &&
      !isAwaiting &&
      eligible.length > 0 &&
      eligible.every(isTerminated),
    lost,
  };
}

/** True for a job that creating or updating does not run, so that there is nothing to wait for. */
export function isScheduled({ Spec: spec, JobStatus: job }: Service): boolean {
  return job !== undefined && hasTrigger(spec.Labels);
}

function lostTasks(
  tasks: readonly Task[],
  nodes: readonly Node[],
  isAwaited: (task: Task) => boolean,
): readonly LostTask[] {
  const downNames = new Map(
    nodes
      .filter(isDown)
      .map(({ ID: id, Description: description }) => [id, description.Hostname ?? id]),
  );
  return tasks.flatMap((task) => {
    const node = downNames.get(task.NodeID ?? "");
    return node !== undefined && isCurrent(task)
      ? { id: task.ID, node, isAwaited: isAwaited(task) }
      : [];
  });
}

/** Names the down nodes that the service waits for. Returns undefined if there are none. */
export function describeDownNodes({ lost = [] }: Assessment): string | undefined {
  const names = [...new Set(lost.flatMap(({ node, isAwaited }) => (isAwaited ? node : [])))];
  if (names.length === 0) return undefined;
  return `${listNames(names, MAX_NAMES)} ${names.length === 1 ? "is" : "are"} down`;
}

/** Names the nodes that pull an update's image. `tasks` are the old tasks, which have the label. */
export function describePulls(
  tasks: readonly LabelledTask[],
  nodes: readonly Node[],
): string | undefined {
  const isPulling = (task: LabelledTask): boolean =>
    task.Labels?.[LABELS.pull.key]?.startsWith("pulling ") === true;
  const nodeIds = new Set(tasks.filter(isPulling).map((task) => task.NodeID));
  const names = nodes
    .filter(({ ID: id }) => nodeIds.has(id))
    .map((node) => node.Description.Hostname ?? node.ID);
  return names.length === 0 ? undefined : `pulling on ${listNames(names.sort(), MAX_NAMES)}`;
}

/** Picks one task per slot: lowest desired state first, then lowest actual state. */
function currentTasks(tasks: readonly Task[], isGlobal: boolean): ReadonlyMap<string, Task> {
  const bySlot = new Map<string, Task>();
  for (const task of tasks) {
    const desired = rankOf(task.DesiredState);
    const state = rankOf(task.Status.State);
    if (desired === -1 || state === -1) continue;
    const key = slotKey(task, isGlobal);
    const other = bySlot.get(key);
    if (other) {
      const otherDesired = rankOf(other.DesiredState);
      if (otherDesired < desired) continue;
      if (otherDesired === desired && rankOf(other.Status.State) <= state) continue;
    }
    bySlot.set(key, task);
  }
  return bySlot;
}

/** A slot is displayed if its task should run, or failed and was not replaced. */
function isDisplayed(task: Task, goal: Goal): boolean {
  const { State: state } = task.Status;
  return rankOf(task.DesiredState) <= rankOf(goal) || state === "failed" || state === "rejected";
}

function viewOf(
  key: string,
  task: Task,
  tasks: readonly Task[],
  { goal, isGlobal }: { readonly goal: Goal; readonly isGlobal: boolean },
): SlotView {
  const view = {
    key,
    state: task.Status.State,
    share: Math.min(1, (rankOf(task.Status.State) + 1) / (rankOf(goal) + 1)),
  };
  if (isDone(task, goal)) return view;
  if (task.Status.Err) return { ...view, error: task.Status.Err };
  const [earlier] = tasks
    .filter((other) => other !== task && slotKey(other, isGlobal) === key && other.Status.Err)
    .sort((a, b) => timeOrder(b.CreatedAt, a.CreatedAt));
  return earlier?.Status.Err ? { ...view, earlierError: earlier.Status.Err } : view;
}

function slotKey(task: Task, isGlobal: boolean): string {
  return isGlobal ? (task.NodeID ?? "") : String(task.Slot ?? 0);
}

/** Drained nodes are excluded for global services, because their tasks will never run. */
function isEligibleNode(node: Node, isGlobal: boolean): boolean {
  return !isDown(node) && !(isGlobal && node.Spec.Availability === "drain");
}

function isDone(task: Task, goal: Goal): boolean {
  if (goal === "complete") return task.Status.State === "complete";
  if (troubleIn(task.Status.Err) === "unhealthy") return false;
  return task.Status.State === "running" && rankOf(task.DesiredState) <= rankOf("running");
}

function isTerminated({ Status: status }: Task): boolean {
  return rankOf(status.State) === -1 || rankOf(status.State) >= rankOf("complete");
}

function rankOf(state: string): number {
  return STATES.findIndex((each) => each === state);
}

/** Describes why a slot is not running. Returns undefined if there is no known error. */
export function slotProblem({ state, error, earlierError }: SlotView): string | undefined {
  if (error !== undefined) return `${state}: ${error}`;
  return earlierError === undefined ? undefined : `${state} (previous task: ${earlierError})`;
}
