import type { VolumeView } from "../core/volume-view.ts";
import { VolumeHomeCodec, VolumeInventoryCodec } from "../../wire/generated/codecs.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { ResourceKind } from "../../manager/replicated-store/resources.ts";

/** By volume name. */
export const VOLUME_HOMES = new ResourceKind("skein.v1.VolumeHome", VolumeHomeCodec);
/** By node id. Stored, so that a new leader knows the volumes of a node that is down. */
export const VOLUME_INVENTORIES = new ResourceKind(
  "skein.v1.VolumeInventory",
  VolumeInventoryCodec,
);

export function volumeView(tx: ReadTx): VolumeView {
  const { nodes, services, tasks, clusters } = tx;
  return {
    nodes,
    services,
    tasks,
    clusters,
    homes: {
      get: (name) => VOLUME_HOMES.get(tx, name),
      all: () => VOLUME_HOMES.keys(tx).flatMap((name) => VOLUME_HOMES.get(tx, name) ?? []),
    },
    inventoryOf: (nodeId) => VOLUME_INVENTORIES.get(tx, nodeId),
  };
}
