import type { ServiceSpec } from "../../model/generated/types.ts";
import {
  MAX_CLUSTER_TASKS,
  MAX_SERVICE_TASKS,
  requestedTasks,
} from "../../model/task/task-limits.ts";
import type { ReadTx } from "../store/store.ts";
import { invalid } from "./refuse.ts";

/**
 * Rejects a service that requests more tasks than the managers can store. An oversized service
 * accepted by an older version can still be updated and scaled down.
 */
export function checkTaskCount(
  tx: { readonly services: Pick<ReadTx["services"], "all"> },
  spec: ServiceSpec,
  previous: ServiceSpec | undefined,
): void {
  const count = requestedTasks(spec);
  const before = previous ? requestedTasks(previous) : 0;
  if (count <= before) return;
  const field = spec.replicatedJob ? "Total completed jobs" : "Number of replicas";
  if (count > MAX_SERVICE_TASKS) {
    const requested = spec.replicated?.replicas ?? spec.replicatedJob?.totalCompletions;
    invalid(`${field} must be at most ${MAX_SERVICE_TASKS}, and ${requested} were requested`);
  }
  const others = tx.services
    .all()
    .reduce((sum, service) => sum + requestedTasks(service.spec), -before);
  if (others + count <= MAX_CLUSTER_TASKS) return;
  invalid(
    `${field} ${count} is too high: all services together can have ${MAX_CLUSTER_TASKS} tasks, ` +
      `and the others ask for ${others}`,
  );
}
