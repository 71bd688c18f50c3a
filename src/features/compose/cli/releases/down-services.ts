import type { EngineClient } from "../../../../cli/client/client.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";

/** Returns the services that should run a task, but run none. A script that has succeeded is not down. */
export async function downServices(
  client: EngineClient,
  services: readonly Service[],
): Promise<readonly Service[]> {
  const idle = services.filter(
    ({ Spec: { Mode: mode }, ServiceStatus: status }) =>
      (mode?.Replicated ?? mode?.Global) !== undefined &&
      status?.RunningTasks === 0 &&
      status.DesiredTasks !== 0,
  );
  if (idle.length === 0) return [];
  const filters = filterQuery(idle.map(({ ID }) => ["service", ID]));
  const tasks = (await client.get<Task[]>("/tasks", { filters })).sort(
    (left, right) => Date.parse(left.CreatedAt) - Date.parse(right.CreatedAt),
  );
  return idle.filter(({ ID }) => {
    const own = tasks.filter(({ ServiceID }) => ServiceID === ID);
    return own.some(isCurrent) || own.at(-1)?.Status.State !== "complete";
  });
}
