import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { timeOrder } from "../../../../cli/format/ago.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import type { ServiceRun } from "../../core/up/exits.ts";
import { isLive } from "../../../../cli/progress/wait-stopped.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { alwaysRestarts } from "../project/service-state.ts";
import { exitCodeOfTask, replicasOf } from "./project-tasks.ts";
import { isStopped } from "../project/stopped-spec.ts";

/** `tasks` may include those of other services. */
export function serviceRunOf(stack: string, service: Service, tasks: readonly Task[]): ServiceRun {
  const replicas = new Set(replicasOf(service, tasks));
  return {
    key: composeNameOf(stack, service),
    version: [service.ID, service.Spec, service.JobStatus],
    isStopped: isStopped(service.Spec),
    isScheduled: isScheduled(service),
    isAlwaysRestarted: alwaysRestarts(service) && !isJobService(service),
    tasks: tasks
      .filter((task) => task.ServiceID === service.ID)
      .sort((a, b) => timeOrder(a.CreatedAt, b.CreatedAt))
      .map((task) => ({
        id: task.ID,
        state: task.Status.State,
        isLive: isLive(task),
        isReplica: replicas.has(task),
        code: exitCodeOfTask(task),
        changedMs: Date.parse(task.Status.Timestamp ?? task.CreatedAt),
      })),
  };
}
