import {
  AssignmentChange_AssignmentAction,
  AssignmentsMessage_Type,
} from "../../model/generated/types.ts";
import type { AssignmentsMessage, Config, Secret, Task } from "../../model/generated/types.ts";

/** The changes in one assignments message, grouped by object kind. */
export interface AssignmentPlan {
  /** Store secrets and configs before starting the tasks that mount them. */
  readonly secrets: readonly Secret[];
  readonly configs: readonly Config[];
  /** New and updated tasks. */
  readonly tasks: readonly Task[];
  /** Ids of the tasks to stop and remove. */
  readonly removedTasks: readonly string[];
  readonly removedSecrets: readonly string[];
  readonly removedConfigs: readonly string[];
}

/** Ids of the objects currently on this node. */
export interface CurrentAssignments {
  readonly tasks: Iterable<string>;
  readonly secrets: Iterable<string>;
  readonly configs: Iterable<string>;
}

/**
 * A complete message lists everything assigned to this node, so all other objects are removed. An
 * incremental message lists only changes.
 * Source: swarmkit agent/worker.go.
 */
export function planAssignments(
  message: AssignmentsMessage,
  current: CurrentAssignments,
): AssignmentPlan {
  const tasks = sortChanges(message, ({ task }) => task);
  const secrets = sortChanges(message, ({ secret }) => secret);
  const configs = sortChanges(message, ({ config }) => config);
  const complete = message.type === AssignmentsMessage_Type.COMPLETE;
  return {
    tasks: [...tasks.updated.values()],
    secrets: [...secrets.updated.values()],
    configs: [...configs.updated.values()],
    removedTasks: removals(tasks, complete, current.tasks),
    removedSecrets: removals(secrets, complete, current.secrets),
    removedConfigs: removals(configs, complete, current.configs),
  };
}

interface SortedChanges<T> {
  readonly updated: ReadonlyMap<string, T>;
  readonly removed: ReadonlySet<string>;
}

type Assignment = NonNullable<AssignmentsMessage["changes"][number]["assignment"]>;

function sortChanges<T extends { readonly id: string }>(
  message: AssignmentsMessage,
  pick: (assignment: Assignment) => T | undefined,
): SortedChanges<T> {
  const updated = new Map<string, T>();
  const removed = new Set<string>();
  for (const { assignment, action } of message.changes) {
    const item = assignment === undefined ? undefined : pick(assignment);
    if (item === undefined) continue;
    if (action === AssignmentChange_AssignmentAction.REMOVE) {
      updated.delete(item.id);
      removed.add(item.id);
    } else {
      removed.delete(item.id);
      updated.set(item.id, item);
    }
  }
  return { updated, removed };
}

function removals<T>(
  { updated, removed }: SortedChanges<T>,
  complete: boolean,
  current: Iterable<string>,
): readonly string[] {
  const missing = complete ? [...current].filter((id) => !updated.has(id)) : [];
  return [...new Set([...removed, ...missing])].toSorted();
}
