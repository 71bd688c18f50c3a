import type { ComposeVolume } from "../fields/read-resources.ts";
import type { ProjectModel } from "./project-service.ts";
import type { Translation } from "./translation.ts";

export const SLOT = "{{.Task.Slot}}";
const PER_REPLICA = `.${SLOT}`;
/** Replaces `SLOT` for a task without a slot, or in slot 0: that of a global service or a job. */
export const NODE_ID = /(?<![\da-z])[\da-z]{25}$/;

/**
 * Compose keeps an anonymous volume when it replaces a container, but a new task gets a new one.
 * So each replica gets a named volume instead.
 */
export const translateAnonymousVolumes: Translation = (service, { project, name }) => {
  if (!service.volumes) return service;
  const volumes = service.volumes.map((use) =>
    use.type === "volume" && !use.source
      ? { ...use, source: anonymousVolumeName(project, name, use.target) }
      : use,
  );
  return { ...service, volumes };
};

export function anonymousVolumeName(project: string, service: string, target: string): string {
  return `${project}_${service}${volumeSuffix(target)}${PER_REPLICA}`;
}

/** Returns the template from which a replica's or a node's volume has its name, or else the name itself. */
export function templateOf(name: string): string {
  return name.replace(NODE_ID, SLOT).replace(/(?<=\.)\d+$/, SLOT);
}

/** Returns the project's volumes, with those that replace the translated services' anonymous ones. */
export function withAnonymousVolumes({ services, volumes }: ProjectModel): ProjectModel["volumes"] {
  const all = new Map<string, ComposeVolume>(volumes);
  for (const { at, type, source = "" } of [...services.values()].flatMap(
    (each) => each.volumes ?? [],
  )) {
    if (type === "volume" && source.endsWith(PER_REPLICA)) all.set(source, { at, name: source });
  }
  return all;
}

/** Different paths give different suffixes: `/var/my.db` becomes `.var.my_2e_db`. */
function volumeSuffix(target: string): string {
  return target.replace(/[^a-zA-Z0-9-]/g, (character) =>
    character === "/" ? "." : `_${character.charCodeAt(0).toString(16)}_`,
  );
}
