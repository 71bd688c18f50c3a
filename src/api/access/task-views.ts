import type { Task } from "../../model/generated/types.ts";
import { isInStacks } from "../../model/access/rules/scope.ts";
import { redactTask } from "../../model/access/rules/redact.ts";

/** Shorter lists are cheap, and would replace the long one that a dashboard polls. */
const MIN_REMEMBERED = 1000;

interface ViewedList {
  readonly key: string;
  readonly tasks: readonly Task[];
  readonly views: readonly Task[];
}

let lastList: WeakRef<ViewedList> | undefined;

export function taskFor(stacks: readonly string[], task: Task): Task {
  return isInStacks(stacks, task.serviceAnnotations) ? task : redactTask(task);
}

/** Compares with the last list by position: a lookup for each task adds several percent to a request. */
export function tasksFor(stacks: readonly string[], tasks: readonly Task[]): readonly Task[] {
  const [key, last] = [stacks.join(), lastList?.deref()];
  const known = last?.key === key ? last : undefined;
  const views = tasks.map(
    (task, at) =>
      (known?.tasks[at] === task ? known.views[at] : undefined) ?? taskFor(stacks, task),
  );
  if (tasks.length >= MIN_REMEMBERED) lastList = new WeakRef({ key, tasks, views });
  return views;
}
