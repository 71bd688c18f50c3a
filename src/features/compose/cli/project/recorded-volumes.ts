import type { EngineClient } from "../../../../cli/client/client.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import {
  makeProjectVolume,
  type ProjectVolume,
  type VolumeSummary,
} from "../../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { scopedName } from "../../core/model.ts";
import { anonymousVolumeName, templateOf } from "../../core/project/volumes.ts";
import type { Project } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isAmong } from "../../core/project/volume-names.ts";

export interface VolumeState {
  readonly stack: string;
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  /** Of the whole cluster. */
  readonly volumes: readonly VolumeSummary[];
}

export async function readVolumeState(
  client: EngineClient,
  stack: string,
  services: readonly Service[],
): Promise<VolumeState> {
  const [volumes, tasks] = await Promise.all([
    listVolumes(client),
    services.some((each) => mountedVolumes(stack, each).length > 0)
      ? listStackObjects<Task>(client, "tasks", stack)
      : [],
  ]);
  return { stack, services, tasks, volumes };
}

/**
 * Returns the record's volumes with those that are mounted now, and those that `deploying` is about
 * to mount. Each has the nodes on which the project has used it. Deleted volumes are dropped.
 */
export function volumesToRecord(
  recorded: readonly ProjectVolume[],
  { stack, services, tasks, volumes }: VolumeState,
  deploying?: Project,
): readonly ProjectVolume[] {
  const exists = (entry: ProjectVolume): boolean => volumes.some((each) => isEntryOf(entry, each));
  const planned = deploying ? plannedVolumes(deploying) : [];
  const external = declaredVolumes(deploying, true);
  // For each name, the last entry wins.
  const entries = [
    ...planned.map((each) => ({ ...each, isAdopted: each.service === "" && exists(each) })),
    ...services.flatMap((each) => mountedVolumes(stack, each)),
    ...recorded.filter(exists),
  ];
  return [...new Map(entries.map((each) => [each.name, each])).values()]
    .filter(({ name }) => !external.has(name))
    .map((entry) => {
      const used = tasks.flatMap(({ Spec: spec, NodeID: id }) =>
        id && spec.ContainerSpec?.Mounts?.some(({ Source }) => Source === entry.name) ? id : [],
      );
      return { ...entry, nodeIds: [...new Set([...entry.nodeIds, ...used])].sort() };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

export function isEntryOf({ name }: ProjectVolume, volume: VolumeSummary): boolean {
  return isAmong(new Set([name]), volume.name);
}

export function declaredVolumes(project: Project | undefined, external: boolean): Set<string> {
  if (!project) return new Set();
  const volumes = [...project.model.volumes].filter(([, each]) => isExternal(each) === external);
  return new Set(volumes.map(([key, volume]) => scopedName(project.name, key, volume)));
}

/** The mount of an external volume has no labels. */
function mountedVolumes(stack: string, service: Service): readonly ProjectVolume[] {
  // A deployer could label another stack's volume that is shared with it.
  const shared = LABELS.confined.read(service.Spec.Labels)?.split(",") ?? [];
  return (service.Spec.TaskTemplate.ContainerSpec?.Mounts ?? [])
    .filter(({ VolumeOptions: options }) => options?.Labels?.[STACK_LABEL] === stack)
    .filter(({ Source = "" }) => !shared.includes(Source))
    .map(({ Source = "", Target }) =>
      entryOf(stack, composeNameOf(stack, service), Source, Target),
    );
}

function plannedVolumes({ name: stack, model }: Project): readonly ProjectVolume[] {
  return [...model.services].flatMap(([key, { volumes: uses = [] }]) =>
    uses.flatMap(({ type, source = "", target }) => {
      const volume = model.volumes.get(source);
      if (type !== "volume" || !volume || isExternal(volume)) return [];
      return entryOf(stack, key, scopedName(stack, source, volume), target);
    }),
  );
}

function entryOf(stack: string, key: string, name: string, target: string): ProjectVolume {
  const isAnonymous = templateOf(name) === anonymousVolumeName(stack, key, target);
  return makeProjectVolume({ name, service: isAnonymous ? key : "" });
}
