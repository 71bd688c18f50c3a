// The parts of the restart policy that both the leader and the agent apply.
import { TaskState, type Task } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { durationMs, timestampMs } from "../time.ts";

/** Source of the defaults: swarmkit api/defaults/service.go. */
export const DEFAULT_RESTART_DELAY_MS = 5000;

/** A program that has lasted this long counts as a server. */
const MAX_SCRIPT_MS = 600_000;
/** From here on, an exit code reports a signal or a lost engine. */
const SIGNAL_EXIT_CODE = 128;

/** Lets a node restart a task's container without a leader. It lasts until the host reboots. */
export interface RestartPermit {
  /** Restarts so far. */
  readonly count: number;
  /** Unix times of the latest ones, as many as the policy counts. */
  readonly timesMs: readonly number[];
}

export function restartDelayMs({ spec }: Task): number {
  return durationMs(spec.restart?.delay, DEFAULT_RESTART_DELAY_MS);
}

/** True if the task may be a project's script, and has reported its own failure by `endedAtMs`. */
export function failsLikeScript(task: Task, endedAtMs: number): boolean {
  const code = task.status.container?.exitCode ?? 0;
  return (
    LABELS.composeScript.isSet(task.serviceAnnotations.labels) &&
    task.status.state === TaskState.FAILED &&
    code > 0 &&
    code < SIGNAL_EXIT_CODE &&
    endedAtMs - timestampMs(task.meta.createdAt) < MAX_SCRIPT_MS &&
    !LABELS.restartOf.isSet(task.annotations.labels)
  );
}
