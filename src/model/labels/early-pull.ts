import { shortened } from "../../base/text.ts";
import type { Service, Task } from "../generated/types.ts";
import { LABELS } from "./table.ts";

/**
 * A node's pull of a service's new image, ahead of the tasks that need it. It is a label on one old
 * task of that node, so it reaches the agent with that task and survives a leader change.
 */
export interface EarlyPull {
  readonly state: "pulling" | "done" | "failed";
  readonly specVersion: number;
  /** Empty unless the pull failed. */
  readonly error: string;
}

const FORMAT = /^(pulling|done|failed) (\d+) ?(.*)$/s;
const MAX_ERROR_LENGTH = 1000;

export function earlyPullOf({ annotations }: Task): EarlyPull | undefined {
  const text = annotations.labels[LABELS.pull.key];
  const match = text === undefined ? null : FORMAT.exec(text);
  if (!match) return undefined;
  const state = match[1] as EarlyPull["state"]; // FORMAT matches only these.
  return { state, specVersion: Number(match[2]), error: match[3] ?? "" };
}

/** Sets the label, or removes it if `pull` is undefined. */
export function withEarlyPull(task: Task, pull: EarlyPull | undefined): Task {
  const others = Object.entries(task.annotations.labels).filter(([key]) => key !== LABELS.pull.key);
  const labels = Object.fromEntries(others);
  if (pull) {
    const error = shortened(pull.error, MAX_ERROR_LENGTH);
    labels[LABELS.pull.key] = `${pull.state} ${pull.specVersion} ${error}`.trimEnd();
  }
  return { ...task, annotations: { ...task.annotations, labels } };
}

export function specVersionOf({ specVersion }: Service): number {
  return specVersion?.index ?? 0;
}

/** Identifies the pull for one version of a service's spec. */
export function pullIdOf(serviceId: string, specVersion: Service["specVersion"]): string {
  return `${serviceId}/${specVersion?.index ?? 0}`;
}

export function hasOtherImage({ spec }: Task, service: Service): boolean {
  return spec.container?.image !== service.spec.task.container?.image;
}
