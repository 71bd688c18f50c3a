import { readFileSync } from "node:fs";
import { errnoOf } from "../../base/errors.ts";
import { RestartPolicy_RestartCondition, type Task } from "../../model/generated/types.ts";
import type { ContainerView } from "./docker/docker-views.ts";
import { overlaysOf } from "./docker/joined-networks.ts";

/**
 * True if the task's exit must be reported without waiting for the engine: the task receives
 * traffic, and its restart does not depend on the exit code, which only the engine knows.
 */
export function needsPromptExit(task: Task): boolean {
  const { ANY } = RestartPolicy_RestartCondition;
  const alwaysRestarts = (task.spec.restart?.condition ?? ANY) === ANY;
  return alwaysRestarts && task.jobIteration === undefined && overlaysOf(task).length > 0;
}

/**
 * Checks for the container's main process without the engine. The cgroup name guards against reused
 * pids. Returns undefined if the check itself fails.
 */
export function hasProcess({ id, status }: ContainerView): boolean | undefined {
  try {
    return readFileSync(`/proc/${status.container.pid}/cgroup`, "utf8").includes(id);
  } catch (error) {
    return errnoOf(error) === "ENOENT" ? false : undefined;
  }
}

/** An unexplained SIGKILL of a task with a memory limit may be an OOM kill. */
export function mayBeOutOfMemory({ spec }: Task, { exitCode, cause }: ContainerView): boolean {
  const limited = (spec.resources?.limits?.memoryBytes ?? 0) > 0;
  return limited && exitCode === 137 && cause === undefined;
}
