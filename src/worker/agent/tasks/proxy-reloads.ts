import { InvariantError } from "../../../base/assert.ts";
import { messageOf } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import { RELOAD_LIMIT_MS, configIdOf, reloadReportOf } from "../../../model/proxy/reload.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Context } from "../../../system/context.ts";
import type { Engine } from "../../engine/engine.ts";
import type { Observation } from "../../task/task-status.ts";
import type { DependencyReader } from "./task-files.ts";

interface Deps extends Pick<Context, "clock" | "log"> {
  readonly engine: Engine;
  readonly dependencies: DependencyReader;
}

/**
 * A new proxy reloads once before it gets connections, which shows that it can. A failure does not
 * end the task: it serves until the leader has replaced it.
 */
export async function attemptReload(
  { engine, dependencies, clock, log }: Deps,
  task: Task,
  signal: AbortSignal,
): Promise<Observation["reload"]> {
  const configId = configIdOf(task.spec) ?? "";
  const config = dependencies.secret(configId)?.spec.data;
  try {
    const isLoaded = await withDeadline(
      clock,
      RELOAD_LIMIT_MS,
      signal,
      async (deadline) => config && engine.reload?.(task, config, deadline),
    );
    if (isLoaded === true) return { state: "loaded", configId };
  } catch (error) {
    if (error instanceof InvariantError || signal.aborted) throw error;
    log.warn("cannot reload the proxy", { taskId: task.id, reason: messageOf(error) });
  }
  const last = reloadReportOf(task.status);
  return last && { ...last, state: "failed" };
}
