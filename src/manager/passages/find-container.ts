import { TaskState, type Task, type Service } from "../../model/generated/types.ts";
import { taskName } from "../../model/task/task-name.ts";
import type { ReadTx } from "../store/store.ts";
import { STACK_LABEL, serviceKeyOf } from "../../model/labels/stack-labels.ts";
import { LABELS } from "../../model/labels/table.ts";

/** Shorter hex strings, such as `db`, are more likely names than id prefixes. */
const MIN_PREFIX_LENGTH = 4;
const ID = /^[0-9a-f]{4,64}$/;
const TASK_ID = /^[0-9a-z]{12,25}$/;
/** Task names have the form `service.slotOrNode.taskId`. */
const NAME = /^([^.]+)\.[^.]+\.([^.]+)$/;

/** "several" means that the reference is ambiguous. */
export type ContainerMatch = Task | "none" | "several";

/** Returns undefined if the task has no container of its own. */
export function containerIdOf({ spec, status }: Task): string | undefined {
  // An attachment task only connects a standalone container to a network.
  if (spec.attachment !== undefined) return undefined;
  const id = status.container?.containerId ?? "";
  return id === "" ? undefined : id;
}

/**
 * Finds a task by container id or task name. The container id or task id may be abbreviated. Source
 * of the order: moby container store, pkg/truncindex. `stacks` are those of a deployer that asks.
 */
export function findContainer(
  tx: ReadTx,
  reference: string,
  stacks: readonly string[] = [],
): ContainerMatch {
  const name = reference.startsWith("/") ? reference.slice(1) : reference;
  const match = byEngineName(tx, name);
  return match === "none" ? inProjects(tx, name, stacks) : match;
}

/**
 * Accepts Compose's container names, and the task IDs of `compose ps -q`. Other tasks are left out:
 * `docker inspect` tries containers first, so it would no longer show the task.
 */
function inProjects(tx: ReadTx, name: string, stacks: readonly string[]): ContainerMatch {
  const services = tx.services
    .all()
    .filter(({ spec: { annotations } }) =>
      [LABELS.composeService, LABELS.oneOff].some((row) => row.isSet(annotations.labels)),
    );
  const tasksOf = ({ id }: Service): Task[] =>
    tx.tasks.ofService(id).filter((task) => containerIdOf(task) !== undefined);
  const [, prefix = "", slot] = /^(.+)-(\d+)$/.exec(name) ?? [];
  const numbered = withNumberedName(services, prefix);
  // The owner of a name keeps it while it has no task.
  const owners = numbered.length > 0 ? numbered : withContainerName(services, name, stacks);
  if (owners.length === 0 && TASK_ID.test(name))
    return uniqueMatch(services.flatMap(tasksOf).filter((task) => task.id.startsWith(name)));
  return uniqueMatch(
    owners.flatMap((service) =>
      tasksOf(service)
        .filter(
          (task) =>
            task.desiredState < TaskState.SHUTDOWN && task.status.state <= TaskState.RUNNING,
        )
        .filter((task) => numbered.length === 0 || Math.max(task.slot, 1) === Number(slot))
        .sort((a, b) => b.status.state - a.status.state || a.slot - b.slot)
        .slice(0, 1),
    ),
  );
}

/** `shop-x-db` fits the stacks `shop` and `shop-x`. As with other names, the longer one has it. */
function withNumberedName(services: readonly Service[], prefix: string): readonly Service[] {
  const stackOf = ({ spec }: Service): string => spec.annotations.labels[STACK_LABEL] ?? "";
  return services
    .filter((service) => {
      const { name, labels } = service.spec.annotations;
      const key = serviceKeyOf(stackOf(service), name, labels);
      return LABELS.composeService.isSet(labels) && prefix === `${stackOf(service)}-${key}`;
    })
    .sort((a, b) => stackOf(b).length - stackOf(a).length)
    .slice(0, 1);
}

/** A name that a deployer chose counts only for that deployer, unless it begins with its stack's. */
function withContainerName(
  services: readonly Service[],
  name: string,
  stacks: readonly string[],
): readonly Service[] {
  const named = services.filter(
    ({ spec }) => LABELS.containerName.read(spec.annotations.labels) === name,
  );
  const ofAdmins = named.filter(({ spec }) => !(LABELS.confined.key in spec.annotations.labels));
  if (ofAdmins.length > 0) return ofAdmins;
  return named.filter(({ spec }) => {
    const stack = spec.annotations.labels[STACK_LABEL] ?? "";
    return stacks.includes(stack) || ["-", "_"].some((mark) => name.startsWith(stack + mark));
  });
}

function byEngineName(tx: ReadTx, name: string): ContainerMatch {
  const [, serviceName = "", taskId = ""] = NAME.exec(name) ?? [];
  if (taskId !== "") return byName(tx, name, serviceName, taskId);
  if (!ID.test(name) || name.length < MIN_PREFIX_LENGTH) return "none";
  // A service name wins over an id prefix, because clients try each object kind in turn.
  if (tx.services.byName(name) !== undefined) return "none";
  const matching: Task[] = [];
  for (const task of tx.tasks.all()) {
    const id = containerIdOf(task);
    if (id?.startsWith(name) !== true) continue;
    if (id === name) return task;
    matching.push(task);
  }
  return uniqueMatch(matching);
}

/** True if the container's engine can resolve `reference` without the manager. */
export function isKnownToEngine(task: Task, reference: string): boolean {
  if (reference === "") return false;
  const name = reference.startsWith("/") ? reference.slice(1) : reference;
  return name === taskName(task) || containerIdOf(task)?.startsWith(name) === true;
}

function byName(tx: ReadTx, name: string, serviceName: string, taskId: string): ContainerMatch {
  const exactMatch = tx.tasks.get(taskId);
  if (exactMatch !== undefined && hasName(exactMatch, name)) return exactMatch;
  const service = tx.services.byName(serviceName);
  if (!service) return "none";
  const hasPrefix = (task: Task): boolean =>
    containerIdOf(task) !== undefined && taskName(task).startsWith(name);
  return uniqueMatch(tx.tasks.ofService(service.id).filter(hasPrefix));
}

function hasName(task: Task, name: string): boolean {
  return containerIdOf(task) !== undefined && taskName(task) === name;
}

function uniqueMatch(tasks: readonly Task[]): ContainerMatch {
  const [first] = tasks;
  if (first === undefined) return "none";
  return tasks.length === 1 ? first : "several";
}
