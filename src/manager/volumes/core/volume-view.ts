import type {
  AwaitedHome,
  BackupRecord,
  Cluster,
  Mount,
  Network,
  Node,
  Service,
  Standby,
  Task,
  TaskLease,
  VolumeHome,
  VolumeInventory,
  HistoryStatus,
  MissingImages,
  ProjectRecord,
  Cutover,
  RemovedData,
} from "../../../model/generated/types.ts";
import {
  volumeSetting,
  mountsNamedVolume,
  mountsOf,
  namedVolumesOf,
} from "../../../model/task/named-volumes.ts";

/** The parts of the store that decide where a volume is. */
export interface VolumeView {
  readonly nodes: {
    get(id: string): Node | undefined;
    all(): readonly Node[];
    byHostname(hostname: string): readonly Node[];
  };
  readonly services: { get(id: string): Service | undefined; all(): readonly Service[] };
  readonly tasks: {
    ofService(serviceId: string): readonly Task[];
    onNode(nodeId: string): readonly Task[];
    inSlot(serviceId: string, slot: number): readonly Task[];
  };
  readonly clusters: { all(): readonly Cluster[] };
  readonly homes: { get(name: string): VolumeHome | undefined; all(): readonly VolumeHome[] };
  /** Docker Engines and nodes of earlier releases have none. */
  readonly inventoryOf: (nodeId: string) => VolumeInventory | undefined;
  readonly networks?: { get(id: string): Network | undefined };
  readonly backupOf?: (name: string) => BackupRecord | undefined;
  readonly standbys?: () => readonly Standby[];
  readonly histories?: () => readonly HistoryStatus[];
  readonly historyOf?: (key: string) => HistoryStatus | undefined;
  readonly standbyOf?: (id: string) => Standby | undefined;
  readonly missingImagesOn?: (nodeId: string) => MissingImages | undefined;
  /** Deployers write the records of their own projects. */
  readonly projectOf?: (name: string) => ProjectRecord | undefined;
  readonly cutovers?: () => readonly Cutover[];
  readonly leaseOf?: (taskId: string) => TaskLease | undefined;
  readonly awaitedHomeOf?: (nodeId: string) => AwaitedHome | undefined;
  readonly removedDataOf?: (name: string) => RemovedData | undefined;
}

export function settingOf(view: VolumeView, { spec }: Service): "home" | "any" | undefined {
  return volumeSetting(spec, view.clusters.all()[0]?.spec.annotations.labels);
}

/** Returns undefined if the node's inventory does not tell. */
export function hasCopy(view: VolumeView, nodeId: string, name: string): boolean | undefined {
  const inventory = view.inventoryOf(nodeId);
  if (inventory?.names.includes(name) === true) return true;
  return inventory && !inventory.isPartial ? false : undefined;
}

/** True if the node reports a mark on its copy. */
export function isMarked(view: VolumeView, nodeId: string, name: string): boolean {
  return view.inventoryOf(nodeId)?.supersededNames.includes(name) === true;
}

/** Returns the nodes whose copy is superseded. After a restore, only the node may know of it. */
export function supersededIdsOf(view: VolumeView, name: string): readonly string[] {
  const recorded = view.homes.get(name)?.supersededNodeIds ?? [];
  return view.nodes
    .all()
    .map(({ id }) => id)
    .filter(
      (id) =>
        isMarked(view, id, name) || (recorded.includes(id) && hasCopy(view, id, name) !== false),
    );
}

/** True if the volume was created on the node with a driver or options, as for NFS. */
export function isExternalOn(view: VolumeView, nodeId: string, name: string): boolean {
  // A downgraded node lists its record of a directory as such a volume.
  if (view.homes.get(name)?.path) return false;
  return view.inventoryOf(nodeId)?.otherNames.includes(name) === true;
}

export function isExternal(view: VolumeView, name: string): boolean {
  return view.nodes.all().some(({ id }) => isExternalOn(view, id, name));
}

/** Returns the home, unless it was given up or the volume has become an external one. */
export function currentHome(view: VolumeView, name: string): VolumeHome | undefined {
  const home = view.homes.get(name);
  return home && home.nodeId !== "" && !isExternalOn(view, home.nodeId, name) ? home : undefined;
}

/** Only tasks know the volumes that have a slot in their name. */
export function mountedVolumes(
  { tasks }: VolumeView,
  { id, spec }: Service,
): readonly { readonly name: string; readonly mount: Mount }[] {
  if (!mountsNamedVolume(spec.task)) return [];
  const ofSpec = mountsOf(spec.task).map((mount) => ({ name: mount.source, mount }));
  return [...ofSpec, ...tasks.ofService(id).flatMap((task) => namedVolumesOf(task))];
}
