import type { Service } from "../../../../cli/engine-api/service.ts";
import type { ProjectVolume, VolumeSummary } from "../../../../model/generated/types.ts";
import type { ProjectModel } from "../project/project-service.ts";
import { SLOT, templateOf } from "../project/volumes.ts";
import { runsAsJob } from "./lifecycle.ts";
import { isGlobal, runsAnywhere } from "./service-labels.ts";

/** The cluster's traces of the volumes that a project's jobs have used. */
export interface JobVolumeState {
  readonly volumes: readonly VolumeSummary[];
  readonly recorded: readonly ProjectVolume[];
  /** By the service's name in the files. */
  readonly deployed: ReadonlyMap<string, Service>;
  /** The services whose anonymous volumes are about to be deleted. */
  readonly renewing: ReadonlySet<string>;
}

/** Returns the jobs that run one task at a time, and have an anonymous volume. */
export function jobsWithOwnVolumes({ services }: ProjectModel): readonly string[] {
  return [...services].flatMap(([key, service]) => {
    const isSingle = !isGlobal(service) && (service.deploy?.replicas ?? 1) <= 1;
    const hasVolume = service.volumes?.some(({ source }) => source?.endsWith(SLOT)) === true;
    return isSingle && hasVolume && runsAsJob(services, key) && !runsAnywhere(service) ? key : [];
  });
}

/**
 * A job's first slot is 0, for which a template gives the node's ID: each node would have its own
 * volume, without a home. So these jobs mount one volume by its name. Call this before the volumes
 * of images are added: a dump job on a database's image must not be tied to a node.
 */
export function withJobVolumes(
  model: ProjectModel,
  state: JobVolumeState,
): { readonly model: ProjectModel; readonly warnings: ReadonlyMap<string, readonly string[]> } {
  const [services, volumes] = [new Map(model.services), new Map(model.volumes)];
  const warnings = new Map<string, readonly string[]>();
  const jobs = jobsWithOwnVolumes(model);
  for (const [key, service] of [...services].filter(([each]) => jobs.includes(each))) {
    const uses = (service.volumes ?? []).map((use) => {
      const { at, type, source = "", target } = use;
      if (type !== "volume" || !source.endsWith(SLOT)) return use;
      const name = chooseVolume(key, source, state);
      if (typeof name !== "string") {
        warnings.set(key, [...(warnings.get(key) ?? []), ...describeSplit(key, target, name)]);
        return use;
      }
      volumes.set(name, { at, name });
      return { ...use, source: name };
    });
    services.set(key, { ...service, volumes: uses });
  }
  return { model: { ...model, services, volumes }, warnings };
}

/** Returns the name of the volume that has the job's data, or the volumes among which the user must choose. */
function chooseVolume(
  key: string,
  template: string,
  { volumes, recorded, deployed, renewing }: JobVolumeState,
): string | readonly VolumeSummary[] {
  const first = template.replace(SLOT, "1");
  if (renewing.has(key)) return first;
  const isMember = (name: string): boolean => name !== template && templateOf(name) === template;
  const spec = deployed.get(key)?.Spec;
  const sources = (spec?.TaskTemplate.ContainerSpec?.Mounts ?? []).map(({ Source = "" }) => Source);
  const mounted = sources.find(isMember);
  if (mounted !== undefined) return mounted;
  if (spec?.Mode?.Replicated && sources.includes(template)) return first;
  const existing = volumes.filter(
    ({ name, copies }) => isMember(name) && copies.some(({ role }) => role !== "superseded"),
  );
  // After a `down`, only the record knows which of them the job has mounted.
  const known = existing.filter(({ name }) =>
    recorded.some((each) => each.name === name && each.service === key),
  );
  const perNode = existing.filter(({ name }) => !/\.\d{1,24}$/.test(name));
  const candidates = !spec && known.length > 0 ? known : perNode;
  const chosen = candidates.some(hasHome) ? candidates.filter(hasHome) : candidates;
  return chosen.length > 1 ? chosen : (chosen[0]?.name ?? first);
}

function hasHome({ copies }: VolumeSummary): boolean {
  return copies.some(({ role }) => role === "home" || role === "missing");
}

function describeSplit(
  key: string,
  target: string,
  volumes: readonly VolumeSummary[],
): readonly string[] {
  const haveHomes = volumes.some(hasHome);
  const commands = volumes.map(({ name, copies }) => {
    const host = copies.find(({ role }) => role !== "superseded")?.hostname ?? "";
    return haveHomes
      ? `  skein volume forget ${name}   # on ${host}`
      : `  skein volume choose ${name} ${host}`;
  });
  return [
    `WARNING: job ${key} has a separate ${target} on ${volumes.length} nodes, and each run sees only that of its node. ` +
      `To continue with one volume that has a backup, run ${haveHomes ? "all but one" : "one"} of these commands, and then "skein up":`,
    ...commands,
  ];
}
