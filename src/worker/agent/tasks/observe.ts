import { InvariantError } from "../../../base/assert.ts";
import type { Task } from "../../../model/generated/types.ts";
import type { Engine } from "../../engine/engine.ts";
import type { Observation } from "../../task/task-status.ts";

/** Inspects the container. Returns an empty observation on failure. */
export async function observe(
  engine: Engine,
  task: Task,
  signal: AbortSignal,
): Promise<Observation> {
  try {
    return (await engine.inspect(task, signal)) ?? {};
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return {}; // Report the status anyway, without container details.
  }
}

export async function observeCached(
  engine: Engine,
  task: Task,
  signal: AbortSignal,
): Promise<Observation> {
  return engine.cachedStatus?.(task.id) ?? observe(engine, task, signal);
}
