import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { timeOrder } from "../../../../cli/format/ago.ts";
import { sortServices } from "../../../../cli/format/objects/service-rows.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import { readProjectName, type ProjectFlags } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { originOf, refuseUndeployed } from "../project/containers.ts";

/** Returns the named services with their `pre_start` jobs, or all if `keys` is empty. */
export async function findServices(
  context: CommandContext,
  flags: ProjectFlags,
  keys: readonly string[],
  hasOneOffs = false,
): Promise<{ readonly stack: string; readonly services: readonly Service[] }> {
  const stack = await readProjectName(context, flags);
  const services = await listServices(context, stack, keys, hasOneOffs);
  for (const key of keys)
    if (!services.some((each) => isNamed(stack, each, key))) refuseUndeployed(stack, key);
  return { stack, services };
}

export async function listServices(
  { client }: CommandContext,
  stack: string,
  keys: readonly string[],
  hasOneOffs = false,
): Promise<readonly Service[]> {
  const all = await listStackObjects<Service>(client, "services", stack, { hasOneOffs });
  return sortServices(all).filter(
    (each) => keys.length === 0 || keys.some((key) => isNamed(stack, each, key)),
  );
}

function isNamed(stack: string, service: Service, key: string): boolean {
  return [composeNameOf(stack, service), ownerOf(originOf(stack, service))].includes(key);
}

/** Returns the task that stands for each replica: the current one, or else the newest. */
export function replicasOf(service: Service, tasks: readonly Task[]): readonly Task[] {
  const { Global, GlobalJob } = service.Spec.Mode ?? {};
  const ordered = tasks
    .filter((task) => task.ServiceID === service.ID)
    .sort(
      (a, b) => Number(isCurrent(a)) - Number(isCurrent(b)) || timeOrder(a.CreatedAt, b.CreatedAt),
    );
  const slotOf = (task: Task): unknown => ((Global ?? GlobalJob) ? task.NodeID : task.Slot);
  return [...new Map(ordered.map((task) => [slotOf(task), task])).values()];
}

/** Is 0 only if the task's program has ended with 0. */
export function exitCodeOfTask({ Status: status }: Task): number {
  const code = status.ContainerStatus?.ExitCode;
  if (status.State === "complete") return 0;
  if (code !== undefined && code > 0) return code;
  return status.State === "shutdown" && code === 0 ? 0 : 1;
}
