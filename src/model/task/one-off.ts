import type { Task } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";

/** The leader removes an attached one-off job that its client has not renewed for this long. */
export const ONE_OFF_LEASE_MS = 30_000;

/** True for the task of `compose run`, which starts only once its client has attached to it. */
export function hasClient({ serviceAnnotations }: Pick<Task, "serviceAnnotations">): boolean {
  return LABELS.oneOff.read(serviceAnnotations.labels) === "attached";
}
