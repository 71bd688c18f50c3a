import { ignoreNotFound } from "../../../../base/errors.ts";
import { servicePath } from "../../../../cli/client/services.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import { countFlag } from "../../../../cli/flags/flag.ts";
import { timeOrder } from "../../../../cli/format/ago.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { readProjectName, type ProjectFlags } from "../files/read-project.ts";
import { WITH_ONE_OFFS, isOneOff, listStackObjects } from "../stack/stack-labels.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { STACK_LABEL, serviceNameOf } from "../../../../model/labels/stack-labels.ts";

export const INDEX_FLAG = countFlag(
  "index",
  "Number of the replica (default: the first that runs)",
);

export async function deployedService(
  context: CommandContext,
  flags: ProjectFlags,
  key: string,
): Promise<Service> {
  const stack = await readProjectName(context, flags);
  const path = servicePath(serviceNameOf(stack, key));
  const service = await context.client.get<Service>(path).catch(ignoreNotFound);
  return service?.Spec.Labels?.[STACK_LABEL] === stack ? service : refuseUndeployed(stack, key);
}

/** Returns the name in the files. For a job of `run`, that is its service's, unless it has a `--name`. */
export function originOf(stack: string, service: Service): string {
  const key = composeNameOf(stack, service);
  return isOneOff(service) ? key.replace(/-run-[\da-f]{8}$/, "") : key;
}

/** Returns the service, or if none of its replicas runs, the newest running job of its `run`. */
export async function serviceOrOneOff(
  context: CommandContext,
  flags: ProjectFlags & { readonly index?: number },
  key: string,
): Promise<Service> {
  const stack = await readProjectName(context, flags);
  const all = await listStackObjects<Service>(context.client, "services", stack, WITH_ONE_OFFS);
  const own = all.find((each) => composeNameOf(stack, each) === key);
  const jobs = all
    .filter((each) => !flags.index && each !== own && originOf(stack, each) === key)
    .sort((a, b) => timeOrder(b.CreatedAt, a.CreatedAt));
  for (const service of jobs.length > 0 ? [own ?? [], jobs].flat() : [])
    if ((await tasksOf(context, service.ID)).some(isRunning)) return service;
  return own ?? refuseUndeployed(stack, key);
}

export function refuseUndeployed(stack: string, key: string): never {
  return refuse(
    `project ${stack} has no deployed service ${key}: list them with 'skein stack services ${stack}'`,
  );
}

export function tasksOf({ client }: CommandContext, serviceId: string): Promise<Task[]> {
  return client.get<Task[]>("/tasks", { filters: filterQuery([["service", serviceId]]) });
}

export function containerIdOf({ Status: status }: Task): string {
  return status.ContainerStatus?.ContainerID ?? "";
}

function rankOf({ Status: status }: Task): number {
  return ["running", "starting"].indexOf(status.State);
}

function isRunning(task: Task): boolean {
  return isCurrent(task) && rankOf(task) >= 0 && containerIdOf(task) !== "";
}

/** Returns tasks by slot, healthy ones first. An `index` above 0 selects one replica. */
export async function runningTasks(
  context: CommandContext,
  { ID: id, Spec: { Name: name = id, Mode: mode } }: Service,
  index = 0,
): Promise<readonly [Task, ...Task[]]> {
  const [first, ...rest] = (await tasksOf(context, id))
    .filter(isRunning)
    .sort(
      (a, b) => rankOf(a) - rankOf(b) || (a.Slot ?? 0) - (b.Slot ?? 0) || (a.ID < b.ID ? -1 : 1),
    )
    .filter((task, at) => index === 0 || index === (mode?.Replicated ? task.Slot : at + 1));
  if (first !== undefined) return [first, ...rest];
  const subject = index === 0 ? `service ${name}` : `replica ${index} of service ${name}`;
  return refuse(`${subject} is not running: see 'skein service ps ${name}'`);
}
