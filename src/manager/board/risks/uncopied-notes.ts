import { LABELS } from "../../../model/labels/table.ts";
import { isNamedVolume } from "../../../model/task/mount-kind.ts";
import { acceptsAnyCopy, mountsOf } from "../../../model/task/named-volumes.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { placeOf, uncopiedReason } from "../../../model/task/uncopied-mounts.ts";
import { isExternal } from "../../volumes/core/volume-view.ts";
import { serviceName } from "../rows.ts";
import type { Fate } from "./forecast.ts";
import type { RiskView } from "./risk-view.ts";

/** Names the mounts that no standby could copy, for a project's services and those with a standby. */
export function uncopiedNotes({ volumes }: RiskView, fates: readonly Fate[]): readonly string[] {
  const notes = fates.flatMap(({ service, task, obstacles }) => {
    const { annotations } = service.spec;
    if (!isOfProject(annotations) && !LABELS.standby.isSet(annotations.labels)) return [];
    const isPerNode = obstacles.includes("global") || acceptsAnyCopy(task);
    const places = mountsOf(task.spec)
      .filter((mount) => !mount.readonly)
      .filter((mount) =>
        isNamedVolume(mount)
          ? isPerNode || isExternal(volumes, mount.source)
          : uncopiedReason(mount, task.spec) !== undefined,
      )
      .map(placeOf);
    return places.length === 0
      ? []
      : `${serviceName(service)} writes ${places.join(", ")}, which no standby copies.`;
  });
  return [...new Set(notes)].sort();
}
