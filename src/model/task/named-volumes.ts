import {
  makeNodeDescription,
  type Mount,
  type ServiceSpec,
  type Task,
  type TaskSpec,
} from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import { withExpandedSources } from "./task-templates.ts";
import { directoriesOf, hostPathOf, isInside } from "./directories.ts";
import { isNamedVolume } from "./mount-kind.ts";
import { memoize } from "../../base/object/memoize.ts";
import { wantsPool } from "./history.ts";

export const PER_SLOT = /\{\{[^{}]*\.Task\.Slot\b/;

/** Limit of each list in a node's inventory. Every change rewrites the inventory in the Raft log. */
export const MAX_INVENTORY_NAMES = 2000;
/** A local volume is a directory, so only a plugin's volume can have a longer name. */
export const MAX_VOLUME_NAME_CHARS = 255;

/** The most mounts that one service may have. */
export const MAX_MOUNTS = 250;

/** Starts the name of every volume that is still receiving its data. */
export const STAGING_PREFIX = "skein-incoming-";

/** An order's further staging volumes are named `STAGING-N` or `STAGING-N-M`. Returns `STAGING`. */
export function mainStagingOf(name: string): string {
  return name.replace(/(?<!incoming)-\d+(?:-\d+)?$/, "");
}

/** Ends the name of an anchor: an empty volume that only keeps services on one node. */
export const ANCHOR_SUFFIX = "_traefik-same-node";

export function isAnchor(name: string): boolean {
  return name.endsWith(ANCHOR_SUFFIX);
}

const ANY_NODE = makeNodeDescription();

/** A mount of a volume that lives on one node's disk, and that the next task of the slot mounts too. */
export interface NamedVolume {
  readonly name: string;
  /** The mount before its source was expanded. */
  readonly mount: Mount;
  /** Set for a directory of the host. The mount may be of a part of it. */
  readonly path?: string;
}

export function namedVolumesOf(task: Task): readonly NamedVolume[] {
  return mountsNamedVolume(task.spec) ? expandedVolumesOf(task) : [];
}

/** Indexes a task's volumes by name, so that placement finds each without a scan. */
export const volumesByName = memoize((task: Task) =>
  Map.groupBy(namedVolumesOf(task), ({ name }) => name),
);

const expandedVolumesOf = memoize((task: Task): readonly NamedVolume[] => {
  const expanded = withExpandedSources(task, ANY_NODE)?.container?.mounts;
  const volumes = mountsOf(task.spec).flatMap((mount, index) =>
    isNamedVolume(mount) ? { name: expanded?.[index]?.source ?? mount.source, mount } : [],
  );
  return [...volumes, ...mountedDirectories(task.spec)];
});

/** Returns the volumes that every task of the spec mounts. */
export function plainVolumeNamesOf(spec: TaskSpec): readonly string[] {
  const names = mountsOf(spec).flatMap((mount) =>
    isNamedVolume(mount) && !mount.source.includes("{{") ? mount.source : [],
  );
  return [...names, ...mountedDirectories(spec).map(({ name }) => name)];
}

/** Returns the names of the volumes that every task of the spec mounts, as a cached set. */
export const plainVolumesOf = memoize((spec: TaskSpec) => new Set(plainVolumeNamesOf(spec)));

/** Returns the sources of all mounts, with their templates. */
export const mountSourcesOf = memoize(
  (spec: TaskSpec) => new Set(mountsOf(spec).map(({ source }) => source)),
);

export function mountsNamedVolume(spec: TaskSpec): boolean {
  return mountsOf(spec).some(isNamedVolume) || mountedDirectories(spec).length > 0;
}

function mountedDirectories(spec: TaskSpec): readonly NamedVolume[] {
  return directoriesOf(spec).flatMap(({ name, path }) => {
    const mount = mountsOf(spec).find((each) => isInside(hostPathOf(each) ?? "", path));
    return mount ? { name, path, mount } : [];
  });
}

/** True if the service writes only one copy of the mount's volume. */
export function needsHome(spec: ServiceSpec, mount: Mount): boolean {
  if (!spec.replicated || mount.readonly || !isNamedVolume(mount)) return false;
  return usesOneCopy(spec, mount);
}

/** False if the mount's replicas would each write their own node's copy. */
export function usesOneCopy({ annotations, replicated }: ServiceSpec, mount: Mount): boolean {
  return (
    (replicated?.replicas ?? 0) <= 1 ||
    PER_SLOT.test(mount.source) ||
    LABELS.sharedVolumes.read(annotations.labels)
  );
}

export function mountsNeedingHome(spec: ServiceSpec): readonly Mount[] {
  return mountsOf(spec.task).filter((mount) => needsHome(spec, mount));
}

/** Undefined in a cluster that predates homes: its tasks follow existing homes, but record none. */
export function volumeSetting(
  { annotations }: ServiceSpec,
  clusterLabels: Labels | undefined,
): "home" | "any" | undefined {
  const { labels } = annotations;
  const impliesHome = LABELS.volumeGroup.isSet(labels) || wantsPool(labels);
  return LABELS.volumes.find(labels) ?? (impliesHome ? "home" : LABELS.volumes.find(clusterLabels));
}

export function recordsHomes(spec: ServiceSpec, clusterLabels: Labels | undefined): boolean {
  return volumeSetting(spec, clusterLabels) === "home" && mountsNeedingHome(spec).length > 0;
}

/** True for a task of a cache. The agent must decide this too, and it knows only the task. */
export function acceptsAnyCopy({ serviceAnnotations }: Task): boolean {
  return LABELS.volumes.find(serviceAnnotations.labels) === "any";
}

/** Returns the volumes that must exist before the task starts. Volume names contain no commas. */
export function requiredVolumesOf({ annotations }: Task): readonly string[] {
  return LABELS.requiredVolumes.read(annotations.labels)?.split(",") ?? [];
}

/** Checks the name of a new volume. Source of the pattern: moby daemon/names. */
export function volumeNameProblem(name: string): string | undefined {
  const isValid = /^[a-zA-Z0-9][\w.-]+$/.test(name) && name.length <= MAX_VOLUME_NAME_CHARS;
  if (isValid && !isAnonymousVolume(name) && !name.startsWith(STAGING_PREFIX)) return undefined;
  return (
    `name: use 2 to ${MAX_VOLUME_NAME_CHARS} letters, digits, "_", "." or "-", starting with a letter or digit. ` +
    `64 hexadecimal digits and the prefix ${STAGING_PREFIX} are reserved`
  );
}

/** True for the names that an engine generates. */
export function isAnonymousVolume(name: string): boolean {
  return /^[0-9a-f]{64}$/.test(name);
}

export function mountsOf({ container }: TaskSpec): readonly Mount[] {
  return container?.mounts ?? [];
}
