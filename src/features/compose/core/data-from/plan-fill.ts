import { err, ok, type Result } from "../../../../base/result.ts";
import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { isAnchor } from "../../../../model/task/named-volumes.ts";
import { scopedName } from "../model.ts";
import type { ProjectService } from "../project/project-service.ts";
import { NODE_ID, SLOT } from "../project/volumes.ts";
import type { PathCluster } from "../up/host-path.ts";
import {
  groupsBy,
  locationsOf,
  possibleNodes,
  preferActive,
  volumeGroups,
  type DataLocation,
} from "../up/volume-groups.ts";
import { hasEarlierState, isOwnVolume, type OwnStorage } from "./own-storage.ts";

export interface FillInput extends OwnStorage {
  readonly project: string;
  readonly original: string;
  readonly cluster: PathCluster;
  readonly volumes: ReadonlyMap<string, VolumeSummary>;
}

export interface VolumeFill {
  readonly name: string;
  readonly source: VolumeSummary;
  readonly nodeId: string;
}

export interface FillPlan {
  readonly fills: readonly VolumeFill[];
  /** The volumes whose original has no point or backup, or does not exist. */
  readonly empty: readonly string[];
}

/** Returns the names of the copy's own volumes. Some are templates. */
export function ownVolumeNames(
  { project, model, sources }: Pick<FillInput, "project" | "model" | "sources">,
  services: readonly ProjectService[] = [...model.services.values()],
): readonly string[] {
  const names = services
    .flatMap(({ volumes = [] }) => volumes)
    .flatMap(({ type, source: key = "" }) => {
      const volume = type === "volume" ? model.volumes.get(key) : undefined;
      const isOwn = volume && (sources.has(key) || isOwnVolume(project, key, volume));
      return isOwn ? scopedName(project, key, volume) : [];
    });
  return [...new Set(names)].filter((name) => !isAnchor(name));
}

/** Puts each copy on a node that has the point, if the constraints allow: preferably the standby, which serves no client. */
export function planFill(input: FillInput): Result<FillPlan, string> {
  const fills = [] as VolumeFill[];
  const empty = [] as string[];
  for (const { services, volumes } of groupsBy(input.model, (each) =>
    ownVolumeNames(input, [each]),
  )) {
    const nodes = possibleNodes(services, readLocations(input, services), input);
    if (!nodes.ok)
      return err(`the project copy needs a node for ${volumes.join(", ")}, but ${nodes.error}`);
    const active = preferActive(nodes.value);
    const nodeFor = (ids: readonly (string | undefined)[]): string =>
      ids.find((id) => active.some((node) => node.id === id)) ?? active[0].id;
    const pairs = volumes.flatMap((name) => pairsOf(name, input));
    const common = nodeFor(
      pairs.flatMap(({ source }) => [source.standby?.nodeId, homeIdOf(source)]),
    );
    // Replicas that share nothing stay as far apart as the original's.
    const isSpread = pairs.length > volumes.length && volumes.every((name) => name.includes(SLOT));
    for (const pair of pairs) {
      const isBound = isSpread || NODE_ID.test(pair.name);
      fills.push({ ...pair, nodeId: isBound ? nodeFor([homeIdOf(pair.source)]) : common });
    }
    empty.push(...volumes.filter((name) => pairsOf(name, input).length === 0));
  }
  return ok({ fills, empty });
}

/** Returns where the services must run because of data that they only read. */
function readLocations(input: FillInput, services: readonly string[]): readonly DataLocation[] {
  const { project, model, cluster } = input;
  const own = ownVolumeNames(input);
  const names = volumeGroups(project, model, new Set(cluster.data.keys()))
    .filter((group) => group.services.some((key) => services.includes(key)))
    .flatMap(({ volumes }) => volumes.filter((name) => !own.includes(name)));
  return locationsOf(names, cluster);
}

function pairsOf(
  name: string,
  { project, original, sources, volumes }: FillInput,
): readonly Omit<VolumeFill, "nodeId">[] {
  const wanted = sources.get(name) ?? original + name.slice(project.length);
  return [...volumes.values()].filter(hasEarlierState).flatMap((source) => {
    if (source.name === wanted) return { name, source };
    const [slot] = NODE_ID.exec(source.name) ?? /\d+$/.exec(source.name) ?? [];
    const isMatch = slot !== undefined && source.name === wanted.replace(SLOT, slot);
    return isMatch ? { name: name.replace(SLOT, slot), source } : [];
  });
}

function homeIdOf({ copies }: VolumeSummary): string | undefined {
  return copies.find(({ role }) => role === "home")?.nodeId;
}
