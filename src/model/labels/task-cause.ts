import { type Task } from "../generated/types.ts";
import { LABELS } from "./table.ts";

// Causes are labels, because those survive status updates and leader changes.

/** Returns undefined for a service's initial tasks. */
export function createdBecause({ annotations }: Task): string | undefined {
  return LABELS.createdBecause.read(annotations.labels);
}

/** Returns undefined if no reason was recorded. */
export function stoppedBecause({ annotations }: Task): string | undefined {
  return LABELS.stoppedBecause.read(annotations.labels);
}

/** Returns the task unchanged if `value` is undefined. */
export function withTaskLabel(task: Task, label: string, value: string | undefined): Task {
  if (value === undefined) return task;
  const annotations = task.annotations;
  const labels = { ...annotations.labels, [label]: value };
  // A spread would create a hidden class for each task (docs/internals/performance.md).
  return Object.assign({}, task, { annotations: { ...annotations, labels } });
}

/** Removes the label if `value` is undefined. */
export function withLabelValue(task: Task, key: string, value: string | undefined): Task {
  if (task.annotations.labels[key] === value) return task;
  const { [key]: _old, ...labels } = task.annotations.labels;
  return withTaskLabel({ ...task, annotations: { ...task.annotations, labels } }, key, value);
}
