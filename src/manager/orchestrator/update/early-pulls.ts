import { satisfiesAll } from "../../../model/constraint.ts";
import { durationText } from "../../../model/duration-text.ts";
import { NodeRole, type Node, type Service, type Task } from "../../../model/generated/types.ts";
import { earlyPullOf, hasOtherImage, specVersionOf } from "../../../model/labels/early-pull.ts";
import { updateLimitMs } from "../../../model/labels/service-options.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { isAvoided } from "../../../model/node/findings.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { constraintsOf, supportsPlatform } from "../../../model/task/requirements.ts";
import { timestampMs } from "../../../model/time.ts";
import { acceptsNewTasks } from "../modes/global.ts";
import { updatesStartFirst } from "../moves/replacement.ts";
import { isInvalidNode } from "../node-fitness.ts";
import { isWanted, isServing, type AgeOf } from "../task-order.ts";
import type { SlotsView, UpdateSlot } from "./update-slots.ts";
import { PULL_FAILURE } from "../../../model/status/stored-texts.ts";

/** Nodes that pull at a time, unless the update's parallelism is higher. Protects the registry. */
const MAX_PULLS = 5;
/** An older pull does not count towards the limit, so that a hanging one cannot block the rest. */
const SLOW_PULL_MS = 60_000;

export interface PullsView extends SlotsView {
  readonly allNodes: () => readonly Node[];
  readonly ageMs: AgeOf;
}

export interface NodePull {
  readonly node: Node;
  /** The task that has the label, or will get it. */
  readonly task: Task;
  readonly state: "queued" | "pulling" | "slow" | "done" | "failed";
  readonly error: string;
}

/** Writes or removes a task's label. */
export interface PullStep {
  readonly kind: "startPull" | "forgetPull";
  readonly taskId: string;
}

export interface PullPlan {
  readonly steps: readonly PullStep[];
  /** The outdated slots that may be replaced now. */
  readonly ready: readonly UpdateSlot[];
  /** One text for each slot that keeps its old task because of a failed pull. */
  readonly failures: readonly string[];
  /** True while a pull is queued or in progress. */
  readonly isPulling: boolean;
}

/**
 * Starts the next pulls of a changed image, and selects the slots that need not wait for one. A
 * stop-first update replaces a running task only once its node has the image. A node that cannot
 * pull early waits until the image is known to exist.
 */
export function planPulls(
  view: PullsView,
  slots: readonly UpdateSlot[],
  outdated: readonly UpdateSlot[],
  parallelism: number,
): PullPlan {
  const { service } = view;
  const tasks = pullTasksOf(slots);
  const hasRun = slots.some(({ clean }) => clean.some(isServing));
  const pulls = nodePulls({ ...view, tasks }, hasRun);
  const all = [...pulls.values()];
  const inState = (...states: readonly NodePull["state"][]): readonly NodePull[] =>
    all.filter(({ state }) => states.includes(state));
  const freeCount = Math.max(0, Math.max(MAX_PULLS, parallelism) - inState("pulling").length);
  // A pull continues across a change of the spec that keeps the image, such as scaling.
  const resumed = inState("pulling", "slow").filter(
    ({ task }) => earlyPullOf(task)?.specVersion !== specVersionOf(service),
  );
  const steps = [
    ...forgetPulls(tasks.filter((task) => pulls.get(task.nodeId)?.task !== task)),
    ...[...resumed, ...inState("queued").slice(0, freeCount)].map(({ task }): PullStep => ({
      kind: "startPull",
      taskId: task.id,
    })),
  ];
  const isPulling = inState("queued", "pulling", "slow").length > 0;
  if (all.length === 0 || updatesStartFirst(service))
    return { steps, ready: outdated, failures: [], isPulling };

  const imageExists = hasRun || inState("done").length > 0;
  const [probe] = imageExists ? [] : inState("failed", "pulling", "queued");
  const ready: UpdateSlot[] = [];
  const failures: string[] = [];
  for (const slot of outdated) {
    const task = slot.pullTasks.find((each) => needsImage(each, service));
    const pull = task && (pulls.get(task.nodeId) ?? probe);
    if (pull === undefined || pull.state === "done") ready.push(slot);
    else if (pull.state === "failed") failures.push(failureText(pull));
  }
  // Services update all tasks at once if their versions must not run side by side.
  const waitsForAll = parallelism === Infinity && isPulling;
  return { steps, ready: waitsForAll ? [] : ready, failures, isPulling };
}

/** Cancels the pulls of a paused update. */
export function cancelPulls(slots: readonly UpdateSlot[]): readonly PullStep[] {
  return forgetPulls(pullTasksOf(slots));
}

/**
 * Returns the pull of each node that runs the service with another image, by node id. Its label goes
 * on the node's last task in `tasks`, because that task is replaced last. `hasRun` is true if a task
 * already runs the new image.
 */
export function nodePulls(view: PullsView, hasRun: boolean): ReadonlyMap<string, NodePull> {
  const { service, tasks, findNode } = view;
  const carriers = new Map<string, Task>();
  for (const task of tasks) {
    if (!needsImage(task, service)) continue;
    const carrier = carriers.get(task.nodeId);
    if (!carrier || !earlyPullOf(carrier)) carriers.set(task.nodeId, task);
  }
  const able = [...carriers].flatMap(([nodeId, task]) => {
    const node = findNode(nodeId);
    return node && canPull(node, service) ? pullOf(node, task, view) : [];
  });
  const staying = able.filter(({ node }) => mayGetTask(node, service));
  // If all tasks must move, one of their nodes pulls only to show that the image exists.
  const probe = able.find(({ task }) => earlyPullOf(task)) ?? able[0];
  const needsProbe = staying.length === 0 && !hasRun && !updatesStartFirst(service);
  const chosen = probe && needsProbe ? [probe] : staying;
  const pulls = new Map(chosen.map((pull) => [pull.node.id, pull]));
  // An older manager would neither serve nor forward an agent's calls.
  const isOldManager = (node: Node): boolean =>
    node.role === NodeRole.MANAGER && !hasFeature(node, FEATURES.earlyPulls);
  return pulls.size > 0 && view.allNodes().some(isOldManager) ? new Map() : pulls;
}

function pullOf(node: Node, task: Task, view: PullsView): NodePull {
  const { service } = view;
  const label = earlyPullOf(task);
  const pull = { node, task, error: "" };
  if (label?.state !== "pulling") {
    const isCurrent = label?.specVersion === specVersionOf(service);
    return isCurrent ? { ...pull, ...label } : { ...pull, state: "queued" };
  }
  // A node is written when it registers again, so an outage does not count.
  const sinceMs = Math.max(...[task, node].map(({ meta }) => timestampMs(meta.updatedAt)));
  const ageMs = view.ageMs(task, sinceMs);
  const limitMs = updateLimitMs(service);
  if (ageMs < limitMs) return { ...pull, state: ageMs < SLOW_PULL_MS ? "pulling" : "slow" };
  return { ...pull, state: "failed", error: `it did not finish within ${durationText(limitMs)}` };
}

function mayGetTask(node: Node, { spec }: Service): boolean {
  return acceptsNewTasks(node) && satisfiesAll(node, constraintsOf(spec.task));
}

function canPull(node: Node, { spec }: Service): boolean {
  return (
    hasFeature(node, FEATURES.earlyPulls) &&
    !isInvalidNode(node) &&
    !isAvoided(node) &&
    supportsPlatform(node, spec.task.placement?.platforms ?? [])
  );
}

function failureText({ node, error }: NodePull): string {
  return `${PULL_FAILURE} ${displayName(node)}: ${error}`;
}

function forgetPulls(tasks: readonly Task[]): readonly PullStep[] {
  return tasks
    .filter((task) => isWanted(task) && earlyPullOf(task))
    .map(({ id }) => ({ kind: "forgetPull", taskId: id }));
}

function pullTasksOf(slots: readonly UpdateSlot[]): readonly Task[] {
  return slots.filter(({ pullTasks }) => pullTasks.length > 0).flatMap((slot) => slot.pullTasks);
}

function needsImage(task: Task, service: Service): boolean {
  return isServing(task) && hasOtherImage(task, service);
}
