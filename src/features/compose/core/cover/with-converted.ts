import { LABELS } from "../../../../model/labels/table.ts";
import { isInside } from "../../../../model/task/directories.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { hostSourceOf } from "../up/host-path.ts";
import { volumeUse } from "../up/rewrite-paths.ts";

/** Replaces the mounts of directories by those of their volumes. The keys of `volumeNames` are the directories' names. */
export function withConverted(
  model: ProjectModel,
  volumeNames: ReadonlyMap<string, string>,
): ProjectModel {
  const volumes = new Map(model.volumes);
  const rewrite = (service: ProjectService): ProjectService => {
    const all = LABELS.directories.read(Object.fromEntries(service.labels ?? [])) ?? [];
    const origins = all.flatMap(({ name, path }) => {
      const volume = volumeNames.get(name);
      return volume === undefined ? [] : { name: volume, path };
    });
    if (origins.length === 0) return service;
    const convert = (use: VolumeUse): VolumeUse => {
      const source = hostSourceOf(use, model) ?? "";
      const origin = origins.find(({ path }) => isInside(source, path));
      if (!origin) return use;
      const [{ at }, { name, path }] = [use, origin];
      // External, so that `down -v` keeps it, as it would keep the directory.
      volumes.set(name, { at, external: { at } });
      const storage = {
        name,
        subpath: source.slice(path.length + 1),
        directory: undefined,
        nodeId: undefined,
      };
      // A volume that wraps a bind mount starts with the image's files.
      return { ...volumeUse(use, storage), nocopy: use.type === "bind" || use.nocopy === true };
    };
    const labels = new Map(service.labels);
    const staying = all.filter(({ name }) => !volumeNames.has(name));
    for (const [{ key }, list] of [
      [LABELS.directories, staying],
      [LABELS.origins, origins],
    ] as const) {
      if (list.length === 0) labels.delete(key);
      else
        labels.set(
          key,
          JSON.stringify(Object.fromEntries(list.map(({ name, path }) => [name, path]))),
        );
    }
    return { ...service, labels, volumes: (service.volumes ?? []).map(convert) };
  };
  const services = new Map([...model.services].map(([key, each]) => [key, rewrite(each)]));
  return { ...model, services, volumes };
}
