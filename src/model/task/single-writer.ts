import type { TaskSpec } from "../generated/types.ts";
import { PER_SLOT } from "./named-volumes.ts";
import { sharedStorageOf } from "./shared-storage.ts";
import { PER_TASK } from "./mount-kind.ts";

/**
 * Names the storage that normally has one writer. Replicas share all other storage in any case,
 * and a source with the task's ID or name is never used by a second task.
 * `replicas` is 1 for a global service, and 0 for a job.
 */
export function singleWriterStorage(task: TaskSpec, replicas: number): readonly string[] {
  if (replicas === 0) return [];
  return sharedStorageOf(task).filter(
    (name) => !PER_TASK.test(name) && (replicas === 1 || PER_SLOT.test(name)),
  );
}

export function twoWritersWarning(policies: readonly string[], storage: readonly string[]): string {
  return (
    `with the ${policies.join(" and ")} order start-first, the old and the new task write ${storage.join(" and ")} ` +
    "at the same time, which can corrupt a database. Use the order stop-first, or a read-only mount"
  );
}
