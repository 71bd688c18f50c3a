import type { TaskSpec } from "../../../../model/generated/types.ts";
import type { Directory } from "../../../../model/labels/schema/volume-types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { directoriesOf, isInside } from "../../../../model/task/directories.ts";
import { mountKindOf } from "../../../../model/task/mount-kind.ts";
import { mountsOf } from "../../../../model/task/named-volumes.ts";
import {
  EXTERNAL_STORAGE,
  placeOf,
  uncopiedReason,
} from "../../../../model/task/uncopied-mounts.ts";
import type { ProjectService } from "../project/project-service.ts";
import { SLOT } from "../project/volumes.ts";
import { isGlobal, runsAnywhere } from "../up/service-labels.ts";

/** The storage behind one mount. */
export interface Place {
  /** Its name in messages. */
  readonly text: string;
  readonly isWritten: boolean;
  /** The volume or directory, if it keeps the service on its home. */
  readonly name?: string;
  readonly directory?: Directory;
  /** Why no standby can have it. */
  readonly reason?: string;
}

/** Omits mounts in memory. An external volume is local if it is in `existing`. */
export function placesOf(
  service: ProjectService,
  spec: TaskSpec,
  existing: Pick<ReadonlySet<string>, "has">,
): readonly Place[] {
  return mountsOf(spec).flatMap((mount): Place | [] => {
    const place = { text: placeOf(mount), isWritten: !mount.readonly };
    const [kind, reason] = [mountKindOf(mount, spec), uncopiedReason(mount, spec)];
    if (reason !== undefined) return { ...place, reason };
    const directory = directoriesOf(spec).find(({ path }) => isInside(place.text, path));
    if (kind === "directory" && directory) return { ...place, name: directory.name, directory };
    if (kind !== "namedVolume") return [];
    if (isGlobal(service)) return { ...place, reason: "a global service has its own on each host" };
    if (runsAnywhere(service)) return { ...place, reason: "the service has volumes: any" };
    const { source, volumeOptions: options } = mount;
    // The step of a service names the volume of its first replica.
    const isOwn = options?.labels[STACK_LABEL] !== undefined || source.endsWith(".1");
    return isOwn || existing.has(source)
      ? { ...place, name: source.replace(SLOT, "1") }
      : { ...place, reason: EXTERNAL_STORAGE };
  });
}
