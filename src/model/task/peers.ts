// Peers are a project's services that have the same image and data of their own, such as the
// members of a replicated database. They should not fail together, so they get different nodes.
import type { Annotations, TaskSpec } from "../generated/types.ts";
import { isStoredImage, splitReference } from "../images/reference.ts";
import { STACK_LABEL } from "../labels/stack-labels.ts";
import { LABELS } from "../labels/table.ts";
import { mountsNamedVolume } from "./named-volumes.ts";
import { isOfProject } from "./project-habits.ts";
import { sharedStorageOf } from "./shared-storage.ts";
import type { Labels } from "../labels/schema/label.ts";

/** Both keys include the stack, so services of different stacks are never peers. */
export interface PeerKeys {
  readonly image: string;
  /** One image can have several roles, as in redis1 to redis3 and sentinel1 to sentinel3. */
  readonly series: string;
}

/** Returns undefined for a service that cannot have peers. The caller excludes jobs and global services. */
export function peerKeysOf(annotations: Annotations, spec: TaskSpec): PeerKeys | undefined {
  if (!isOfProject(annotations) || LABELS.volumes.find(annotations.labels) === "any")
    return undefined;
  if (!mountsNamedVolume(spec) || sharedStorageOf(spec).length === 0) return undefined;
  const stack = annotations.labels[STACK_LABEL] ?? "";
  return peerKeys(stack, annotations.name, spec.container?.image ?? "", annotations.labels);
}

export function peerKeys(
  stack: string,
  serviceName: string,
  reference: string,
  labels?: Labels,
): PeerKeys {
  // Each service's build has its own name. A registry's tag can have moved between two deployments.
  const built = isStoredImage(reference) ? splitReference(reference).digest : "";
  const image = built || reference.replace(/@.*/s, "");
  const series = JSON.stringify([stack, image, seriesOf(stack, serviceName)]);
  // Services with a standby outlive their node, and share it so that their data returns to one instant.
  return {
    image: LABELS.standby.isSet(labels) ? `${series} standby` : JSON.stringify([stack, image]),
    series,
  };
}

/** Returns one value for the stack's services whose names differ only in numbers. */
export function seriesOf(stack: string, serviceName: string): string {
  return serviceName.slice(0, stack.length) + serviceName.slice(stack.length).replace(/\d+/g, "#");
}
