import { TASK_LEASES } from "../replicated-store/records/lease-records.ts";
import { released } from "./core/standby-state.ts";
import type { VolumeView } from "./core/volume-view.ts";
import {
  AwaitedHomeCodec,
  HistoryStatusCodec,
  RemovedDataCodec,
  StandbyCodec,
  VolumeHomeCodec,
  VolumeInventoryCodec,
} from "../../wire/generated/codecs.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { ResourceKind } from "../replicated-store/resources.ts";
import type { StoreSnapshot, VolumeHome } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { BACKUP_RECORDS } from "./backup-records.ts";
import { STANDBY_KIND } from "../../model/status/standby-status.ts";
import { MISSING_IMAGES } from "../replicated-store/records/kept-images.ts";
import { PROJECTS, CUTOVERS } from "../replicated-store/records/project-records.ts";

/** By volume name. */
export const VOLUME_HOMES = new ResourceKind("skein.v1.VolumeHome", VolumeHomeCodec);
/** By node id. Stored, so that a new leader knows the volumes of a node that is down. */
export const VOLUME_INVENTORIES = new ResourceKind(
  "skein.v1.VolumeInventory",
  VolumeInventoryCodec,
);

/** By ID. Each round of copying writes one. */
export const STANDBYS = new ResourceKind(STANDBY_KIND, StandbyCodec);
/** By `historyKey`. */
export const HISTORIES = new ResourceKind("skein.v1.HistoryStatus", HistoryStatusCodec);
/** By node ID. */
export const AWAITED_HOMES = new ResourceKind("skein.v1.AwaitedHome", AwaitedHomeCodec);
/** By the leftover's name. */
export const REMOVED_DATA = new ResourceKind("skein.v1.RemovedData", RemovedDataCodec);

export function volumeView(tx: ReadTx): VolumeView {
  const { nodes, services, tasks, clusters, networks } = tx;
  return {
    nodes,
    services,
    tasks,
    clusters,
    networks,
    homes: {
      get: (name) => VOLUME_HOMES.get(tx, name),
      all: () => VOLUME_HOMES.keys(tx).flatMap((name) => VOLUME_HOMES.get(tx, name) ?? []),
    },
    inventoryOf: (nodeId) => VOLUME_INVENTORIES.get(tx, nodeId),
    backupOf: (name) => BACKUP_RECORDS.get(tx, name),
    standbys: () => STANDBYS.keys(tx).flatMap((id) => STANDBYS.get(tx, id) ?? []),
    histories: () => HISTORIES.keys(tx).flatMap((key) => HISTORIES.get(tx, key) ?? []),
    historyOf: (key) => HISTORIES.get(tx, key),
    standbyOf: (id) => STANDBYS.get(tx, id),
    missingImagesOn: (nodeId) => MISSING_IMAGES.get(tx, nodeId),
    cutovers: () => CUTOVERS.keys(tx).flatMap((name) => CUTOVERS.get(tx, name) ?? []),
    projectOf: (name) => PROJECTS.get(tx, name),
    leaseOf: (taskId) => TASK_LEASES.get(tx, taskId),
    awaitedHomeOf: (nodeId) => AWAITED_HOMES.get(tx, nodeId),
    removedDataOf: (name) => REMOVED_DATA.get(tx, name),
  };
}

/** Returns when the volume began: earlier data of this name was deleted or given up. 0 without a record. */
export function dataSinceMs(tx: ReadTx, name: string): number {
  const forgottenMs = VOLUME_HOMES.get(tx, name)?.forgottenMs ?? 0;
  return Math.floor(Math.max(VOLUME_HOMES.createdMs(tx, name), forgottenMs));
}

/** Writes a record whose node may have changed. A directory's label follows it. */
export function putHome(tx: WriteTx, home: VolumeHome): void {
  VOLUME_HOMES.put(tx, home.name, home);
  moveLabel(tx, home);
}

export function removeHome(tx: WriteTx, name: string): void {
  const home = VOLUME_HOMES.get(tx, name);
  if (home) moveLabel(tx, { ...home, nodeId: "" });
  VOLUME_HOMES.remove(tx, name);
  releaseStandby(tx, home?.standbyId ?? "", "its volumes were removed");
}

/** Records a user's order to give up the copy, unless a home still names it. */
export function releaseStandby(tx: WriteTx, id: string, releaseReason: string): void {
  const record = STANDBYS.get(tx, id);
  if (
    record &&
    volumeView(tx)
      .homes.all()
      .every(({ standbyId }) => standbyId !== id)
  )
    STANDBYS.put(tx, id, released(record, releaseReason));
}

/** A home may have had other standbys since the backup. */
export function withRestoredStandbys(store: StoreSnapshot): StoreSnapshot {
  const resources = STANDBYS.mapIn(store.resources, (each) => ({ ...each, isRestored: true }));
  return { ...store, resources };
}

function moveLabel(tx: WriteTx, { name, nodeId, path }: VolumeHome): void {
  if (path === "") return;
  for (const { id } of tx.nodes.all())
    setNodeLabel(tx, id, LABELS.tiedPath.key + name, id === nodeId ? path : undefined);
}

/** Without `value`, removes the label. */
export function setNodeLabel(tx: WriteTx, nodeId: string, key: string, value?: string): void {
  const node = tx.nodes.get(nodeId);
  if (!node) return;
  const { [key]: former, ...others } = node.spec.annotations.labels;
  if (former === value) return;
  const labels = value === undefined ? others : { ...others, [key]: value };
  const spec = { ...node.spec, annotations: { ...node.spec.annotations, labels } };
  tx.update("node", { ...node, spec });
}
