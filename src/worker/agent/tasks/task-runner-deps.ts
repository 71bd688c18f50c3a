import type { Task } from "../../../model/generated/types.ts";
import type { Semaphore } from "../../../system/async/semaphore.ts";
import type { Context } from "../../../system/context.ts";
import type { Engine, Exit } from "../../engine/engine.ts";
import type { Observation } from "../../task/task-status.ts";

export interface TaskRunnerDeps extends Pick<Context, "clock" | "log"> {
  readonly engine: Engine;
  readonly permits: Semaphore;
  readonly stopPermits: Semaphore;
  /** Throws if the task must not start on this node. */
  readonly checkStart: (task: Task) => void;
  /** Returns false while the task must wait for secrets, configs or registry credentials. */
  readonly isProvided: (task: Task) => boolean;
  /** Returns false while another container must end first. Call `wake` when that changes. */
  readonly mayStart: (task: Task) => boolean;
  readonly reload: (task: Task, signal: AbortSignal) => Promise<Observation["reload"]>;
  readonly wait: (task: Task, signal: AbortSignal) => Promise<Exit>;
  /** Persists the task with its local status. */
  readonly keep: (task: Task) => void;
  /** Sends the task's status to the manager. */
  readonly report: (task: Task) => void;
}
