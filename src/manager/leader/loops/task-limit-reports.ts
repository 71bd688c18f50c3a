import type { Service } from "../../../model/generated/types.ts";
import {
  MAX_SERVICE_TASKS,
  MAX_STORED_TASKS,
  requestedTasks,
} from "../../../model/task/task-limits.ts";
import type { Log } from "../../../system/log.ts";

/**
 * Logs services that are missing tasks because of a limit. Repeats only when the reason changes.
 */
export class TaskLimitReports {
  readonly #log: Log;
  readonly #reported = new Map<string, string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** `isClusterFull`: some of the service's tasks were not created because the store has no room for them. */
  check(serviceId: string, service: Service | undefined, isClusterFull: boolean): void {
    const count = service?.spec ? requestedTasks(service.spec) : 0;
    const reason = reasonOf(count, isClusterFull);
    if (reason === undefined) {
      this.#reported.delete(serviceId);
    } else if (this.#reported.get(serviceId) !== reason) {
      this.#reported.set(serviceId, reason);
      this.#log.error("task limit reached for service", { serviceId, count, reason });
    }
  }
}

function reasonOf(count: number, isClusterFull: boolean): string | undefined {
  // Older versions accepted such services.
  if (count > MAX_SERVICE_TASKS) {
    return `a service can have at most ${MAX_SERVICE_TASKS} tasks: scale it down`;
  }
  if (!isClusterFull) return undefined;
  return `the swarm has ${MAX_STORED_TASKS} tasks, the maximum: scale services down or remove some`;
}
