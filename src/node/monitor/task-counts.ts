import { isWanted, stateOf } from "../../manager/orchestrator/task-order.ts";
import { TaskState, type Task } from "../../model/generated/types.ts";
import { earlyPullOf } from "../../model/labels/early-pull.ts";
import { LEASE_WAIT } from "../../model/node/leases.ts";
import { isVolumeWait } from "../../model/task/named-volumes.ts";

/**
 * The store has only the status text. If nodes were rejected for different reasons, the first match
 * counts: the latest scheduler filter, which rejected the nodes that came closest.
 */
const PENDING_REASONS = Object.entries({
  max_replicas: "max replicas per node",
  host_port: "host-mode port already in use",
  platform: "unsupported platform",
  constraints: "scheduling constraints not satisfied",
  plugin: "missing plugin",
  resources: "insufficient resources",
});

/** Counts tasks incrementally, so that a scrape does not iterate over them. */
export class TaskCounts {
  readonly byState = new Map<TaskState, number>(
    Object.values(TaskState).map((state) => [state, 0]),
  );
  readonly pendingByReason = new Map(
    ["queued", "network", "volume", "no_node", ...PENDING_REASONS.map(([name]) => name)].map(
      (name) => [name, 0],
    ),
  );
  readonly pullsByState = new Map(["pulling", "done", "failed"].map((state) => [state, 0]));
  /** Number of tasks whose last reported state is running, by node id. */
  readonly runningByNode = new Map<string, number>();

  add(task: Task, delta: 1 | -1): void {
    const state = stateOf(task);
    const count = this.byState.get(state);
    if (count === undefined) return;
    this.byState.set(state, count + delta);
    if (state === TaskState.RUNNING) {
      const running = (this.runningByNode.get(task.nodeId) ?? 0) + delta;
      if (running === 0) this.runningByNode.delete(task.nodeId);
      else this.runningByNode.set(task.nodeId, running);
    }
    const pull = isWanted(task) ? earlyPullOf(task)?.state : undefined;
    if (pull) this.pullsByState.set(pull, (this.pullsByState.get(pull) ?? 0) + delta);
    if (state > TaskState.PENDING || !isWanted(task)) return;
    const reason = pendingReason(task);
    this.pendingByReason.set(reason, (this.pendingByReason.get(reason) ?? 0) + delta);
  }
}

function pendingReason({ status }: Task): string {
  if (status.err === "" || status.err.startsWith(LEASE_WAIT)) return "queued";
  if (status.state === TaskState.NEW) return "network";
  if (isVolumeWait(status.err)) return "volume";
  return PENDING_REASONS.find(([, text]) => status.err.includes(text))?.[0] ?? "no_node";
}
