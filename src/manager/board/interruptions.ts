import type { Task } from "../../model/generated/types.ts";
import { failureIn, exitCodeIn } from "../../model/status/stored-texts.ts";

/** An engine reports 255 after a power cut, and stops containers with SIGTERM (143) or SIGKILL (137). */
const HOST_EXIT_CODES = [255, 143, 137];

/** Number of such exits in one slot from which the program itself may be the cause. */
const MIN_HOST_EXITS = 3;

/** True if the host may have ended the task. A program can end with the same exit code. */
export function mayBeInterrupted({ status }: Task): boolean {
  return HOST_EXIT_CODES.includes(exitCodeIn(status.err) ?? 0);
}

/** Leaves out the failures that an outage of the host explains. */
export function withoutInterruptions(failures: readonly Task[]): readonly Task[] {
  const rest = failures.filter((task) => failureIn(task.status.err) !== "interrupted");
  if (rest.filter(mayBeInterrupted).length >= MIN_HOST_EXITS) return rest;
  return rest.filter((task) => !mayBeInterrupted(task));
}
