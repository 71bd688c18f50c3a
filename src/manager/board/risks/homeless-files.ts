import { hostPathOf } from "../../../model/task/directories.ts";
import { acceptsAnyCopy, isAnchor, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { mountsWith } from "../../../model/task/mount-policies.ts";
import { currentHome, isExternal, type VolumeView } from "../../volumes/core/volume-view.ts";
import type { Fate } from "./forecast.ts";

/** Returns the volumes and paths that a replica writes on its node, and that its replacement would lack. */
export function homelessFiles(view: VolumeView, { task, obstacles }: Fate): readonly string[] {
  // The files of a global service belong to their node, and those of a cache may be lost.
  if (obstacles.includes("global") || acceptsAnyCopy(task)) return [];
  const volumes = namedVolumesOf(task)
    .filter(({ name, mount }) => !mount.readonly && !isAnchor(name) && !isExternal(view, name))
    .flatMap(({ name }) => (currentHome(view, name)?.nodeId === task.nodeId ? [] : name));
  const homeless = mountsWith("homeless", task.spec);
  // The backups list these volumes in the same way.
  const unnamed = homeless
    .filter((mount) => hostPathOf(mount) === undefined)
    .map(({ target }) => `${task.serviceAnnotations.name}:${target}`);
  const paths = homeless.flatMap((mount) => hostPathOf(mount) ?? []);
  return [...volumes, ...unnamed, ...paths];
}
