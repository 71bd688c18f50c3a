import { NODE_ID, SLOT } from "./volumes.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Services } from "../up/order.ts";

/** A name in `names` can end with the template of the slot. */
export function isAmong(names: ReadonlySet<string>, name: string): boolean {
  return names.has(name) || [/\d+$/, NODE_ID].some((slot) => names.has(name.replace(slot, SLOT)));
}

export function mountsAny({ Spec: spec }: Service, names: ReadonlySet<string>): boolean {
  const mounts = spec.TaskTemplate.ContainerSpec?.Mounts ?? [];
  return mounts.some(({ Source: source = "" }) => isAmong(names, source));
}

/** Returns the names of the volumes that stand for anonymous ones. The key of a declared volume has no braces. */
export function anonymousVolumesOf(services: Services): ReadonlySet<string> {
  const uses = [...services.values()].flatMap(({ volumes = [] }) => volumes);
  return new Set(
    uses.flatMap(({ type, source = "" }) =>
      type === "volume" && source.endsWith(SLOT) ? source : [],
    ),
  );
}
