import type { ServiceSpec } from "../../../cli/engine-api/service.ts";
import { canonicalImage, type Pin } from "../../../model/images/pins.ts";
import { IMAGE_LABEL } from "../../../model/labels/stack-labels.ts";
import { familiarImage } from "../../../model/task/equivalent-container.ts";

export function pinOfSpec({ TaskTemplate: task }: ServiceSpec): Pin {
  return {
    reference: familiarImage(task.ContainerSpec?.Image ?? ""),
    platforms: (task.Placement?.Platforms ?? []).map(
      ({ OS = "", Architecture = "" }) => `${OS}/${Architecture}`,
    ),
  };
}

/** Returns the image as the Compose files name it, and the image that the spec runs. */
export function taggedPinOf(spec: ServiceSpec): { readonly tag: string; readonly pin: Pin } {
  return { tag: canonicalImage(spec.Labels?.[IMAGE_LABEL] ?? ""), pin: pinOfSpec(spec) };
}
