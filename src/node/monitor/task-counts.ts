import { isWanted, stateOf } from "../../manager/orchestrator/task-order.ts";
import { TaskState, type Task } from "../../model/generated/types.ts";
import { earlyPullOf } from "../../model/labels/early-pull.ts";
import { waitReason } from "../../model/status/reasons.ts";
import { TROUBLES, WAIT_REASONS, type WaitReason } from "../../model/status/stored-texts.ts";
import { troubleOf } from "../../model/task/health.ts";

/** Counts tasks incrementally, so that a scrape does not iterate over them. */
export class TaskCounts {
  readonly byState = new Map<TaskState, number>(
    Object.values(TaskState).map((state) => [state, 0]),
  );
  readonly pendingByReason = new Map(WAIT_REASONS.map((reason) => [labelOf(reason), 0]));
  readonly pullsByState = new Map(["pulling", "done", "failed"].map((state) => [state, 0]));
  readonly byTrouble = new Map(TROUBLES.map((trouble) => [trouble, 0]));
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
    const trouble = troubleOf(task);
    if (trouble) this.byTrouble.set(trouble, (this.byTrouble.get(trouble) ?? 0) + delta);
    const pull = isWanted(task) ? earlyPullOf(task)?.state : undefined;
    if (pull) this.pullsByState.set(pull, (this.pullsByState.get(pull) ?? 0) + delta);
    if (state > TaskState.PENDING || !isWanted(task)) return;
    const reason = labelOf(waitReason(task.status));
    this.pendingByReason.set(reason, (this.pendingByReason.get(reason) ?? 0) + delta);
  }
}

function labelOf(reason: WaitReason | undefined): string {
  return reason === undefined || reason === "lease" ? "queued" : reason;
}
