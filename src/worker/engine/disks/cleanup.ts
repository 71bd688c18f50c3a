import type { Task } from "../../../model/generated/types.ts";

/** The engine's hooks that keep tasks from filling the disk. */
export interface Cleanup {
  /** Runs a pull, and records what it adds to the engine. */
  recordPull(image: string, pull: () => Promise<void>, signal: AbortSignal): Promise<void>;
  /** Returns the body of the task's create request with a limit for its log, if it needs one. */
  limitLog(task: Task, body: object, signal: AbortSignal): Promise<object>;
}
