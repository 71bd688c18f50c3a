import { Mount_Type } from "../../../model/generated/types.ts";
import {
  directoriesOf,
  hostPathOf,
  isInside,
  isSystemPath,
} from "../../../model/task/directories.ts";
import {
  acceptsAnyCopy,
  hasLocalDriver,
  isAnchor,
  isNamedVolume,
  namedVolumesOf,
} from "../../../model/task/named-volumes.ts";
import { writesData } from "../../../model/task/shared-storage.ts";
import { currentHome, isExternal, type VolumeView } from "../../volumes/core/volume-view.ts";
import type { Fate } from "./forecast.ts";

/** Returns the volumes and paths that a replica writes on its node, and that its replacement would lack. */
export function homelessFiles(view: VolumeView, { task, obstacles }: Fate): readonly string[] {
  // The files of a global service belong to their node, and those of a cache may be lost.
  if (obstacles.includes("global") || acceptsAnyCopy(task)) return [];
  const volumes = namedVolumesOf(task)
    .filter(({ name, mount }) => !mount.readonly && !isAnchor(name) && !isExternal(view, name))
    .flatMap(({ name }) => (currentHome(view, name)?.nodeId === task.nodeId ? [] : name));
  const written = (task.spec.container?.mounts ?? []).filter(writesData);
  // Anonymous volumes, and those with a name per task or node. The backups list them in the same way.
  const unnamed = written
    .filter(
      (mount) => mount.type === Mount_Type.VOLUME && hasLocalDriver(mount) && !isNamedVolume(mount),
    )
    .map(({ target }) => `${task.serviceAnnotations.name}:${target}`);
  const paths = written
    .flatMap((mount) => hostPathOf(mount) ?? [])
    .filter((path) => !isSystemPath(path))
    .filter((path) => !directoriesOf(task.spec).some((each) => isInside(path, each.path)));
  return [...volumes, ...unnamed, ...paths];
}
