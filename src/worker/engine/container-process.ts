import { readFileSync } from "node:fs";
import { kill } from "node:process";
import { errnoOf } from "../../base/errors.ts";
import { RestartPolicy_RestartCondition, type Task } from "../../model/generated/types.ts";
import { graceMsOf } from "../../model/node/leases.ts";
import type { Clock } from "../../system/clock.ts";
import type { ContainerView } from "./docker/docker-views.ts";
import { overlaysOf } from "./docker/joined-networks.ts";

interface ContainerProcess {
  readonly id: string;
  readonly status: { readonly container: { readonly pid: number } };
}

const POLL_MS = 100;
/** A process that waits for its disk ends late. */
const KILL_MS = 2_000;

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
export function hasProcess({ id, status }: ContainerProcess): boolean | undefined {
  try {
    return readFileSync(`/proc/${status.container.pid}/cgroup`, "utf8").includes(id);
  } catch (error) {
    return errnoOf(error) === "ENOENT" ? false : undefined;
  }
}

export function signalProcess(container: ContainerProcess, name: string | number): void {
  if (hasProcess(container) !== true) return;
  try {
    kill(container.status.container.pid, name);
  } catch {
    // It has just ended, or only the engine may signal it.
  }
}

/** Stops the task's container without the engine. */
export async function stopProcess(
  task: Task,
  clock: Clock,
  signal: AbortSignal,
  stopSignal = task.spec.container?.stopSignal ?? "",
): Promise<void> {
  const { container } = task.status;
  if (!container) return;
  const process = { id: container.containerId, status: { container } };
  const wanted = stopSignal.toUpperCase().replace(/^SIG/, "");
  const steps = [
    [Number(wanted) || `SIG${wanted || "TERM"}`, graceMsOf(task)],
    ["SIGKILL", KILL_MS],
  ] as const;
  for (const [name, ms] of steps) {
    if (signal.aborted) return;
    signalProcess(process, name);
    const endMs = clock.monotonicMs() + ms;
    while (hasProcess(process) === true && clock.monotonicMs() < endMs && !signal.aborted)
      await clock.sleep(POLL_MS, signal);
  }
}

/** An unexplained SIGKILL of a task with a memory limit may be an OOM kill. */
export function mayBeOutOfMemory({ spec }: Task, { exitCode, cause }: ContainerView): boolean {
  const limited = (spec.resources?.limits?.memoryBytes ?? 0) > 0;
  return limited && exitCode === 137 && cause === undefined;
}
