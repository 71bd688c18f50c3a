import { createTask as create } from "../../../src/manager/leader/task-writes.ts";
import type { TaskSlot } from "../../../src/manager/orchestrator/new-task.ts";
import type { WriteTx } from "../../../src/manager/store/store.ts";
import type { Service, Task, TaskState } from "../../../src/model/generated/types.ts";
import { toLoopDeps, type LegacyLoopDeps } from "./reconciler.ts";

export function createTask(
  tx: WriteTx,
  deps: LegacyLoopDeps,
  service: Service,
  target: TaskSlot,
  desiredState: TaskState,
  reason?: string,
): Task {
  return create(tx, toLoopDeps(deps), service, target, desiredState, reason);
}
