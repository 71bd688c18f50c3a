import { TaskState, type Task } from "../../model/generated/types.ts";
import { taskName } from "../../model/task/task-name.ts";
import type { ReadTx } from "../store/store.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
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
 * of the order: moby container store, pkg/truncindex.
 */
export function findContainer(tx: ReadTx, reference: string): ContainerMatch {
  const name = reference.startsWith("/") ? reference.slice(1) : reference;
  const match = byEngineName(tx, name);
  return match === "none" ? inProjects(tx, name) : match;
}

/**
 * Accepts Compose's container names, and the task IDs of `compose ps -q`. Other tasks are left out:
 * `docker inspect` tries containers first, so it would no longer show the task.
 */
function inProjects(tx: ReadTx, name: string): ContainerMatch {
  const matches = tx.services.all().flatMap(({ id, spec: { annotations } }) => {
    const { labels } = annotations;
    const key = LABELS.composeService.read(labels);
    if (key === undefined && !LABELS.oneOff.isSet(labels)) return [];
    const tasks = (): Task[] =>
      tx.tasks.ofService(id).filter((task) => containerIdOf(task) !== undefined);
    const [, prefix, slot] = /^(.+)-(\d+)$/.exec(name) ?? [];
    const isNumbered = prefix === `${labels[STACK_LABEL]}-${key}`;
    if (!isNumbered && LABELS.containerName.read(labels) !== name)
      return TASK_ID.test(name) ? tasks().filter((task) => task.id.startsWith(name)) : [];
    return tasks()
      .filter(
        (task) => task.desiredState < TaskState.SHUTDOWN && task.status.state <= TaskState.RUNNING,
      )
      .filter((task) => !isNumbered || Math.max(task.slot, 1) === Number(slot))
      .sort((a, b) => b.status.state - a.status.state || a.slot - b.slot)
      .slice(0, 1);
  });
  return uniqueMatch(matches);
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
