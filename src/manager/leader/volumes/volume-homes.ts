import { mountsNamedVolume, mountsNeedingHome } from "../../../model/task/named-volumes.ts";
import { observedHomes } from "../../volumes/core/homes.ts";
import { VOLUME_HOMES, VOLUME_INVENTORIES, volumeView } from "../../volumes/volume-records.ts";
import { type ReadTx, MAX_WRITES } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { NodeRole } from "../../../model/generated/types.ts";
import { adoptDirectories } from "../../volumes/directory-homes.ts";

const DIRECTORIES = "directories";

/**
 * Records homes for tasks that the scheduler placed without one, and removes the inventories of
 * removed nodes. A key is the id of a service or node, or `DIRECTORIES` for the labels from before an upgrade.
 */
export function volumeHomes({ log }: LoopDeps): Reconciler {
  return {
    name: "volume homes",

    allKeys: (tx) => [
      DIRECTORIES,
      ...writerIds(tx),
      ...VOLUME_INVENTORIES.keys(tx).filter((id) => !tx.nodes.get(id)),
    ],

    keysFor(change, tx) {
      switch (change.kind) {
        case "cluster":
          return writerIds(tx);
        case "service":
          return mountsNamedVolume(change.object.spec.task) ? [change.object.id] : [];
        case "task": {
          if (change.action !== "update") return [];
          const { object: task, previous } = change;
          const isChanged =
            previous.nodeId !== task.nodeId || previous.desiredState !== task.desiredState;
          return isChanged && mountsNamedVolume(task.spec) ? [task.serviceId] : [];
        }
        case "node":
          if (change.action === "remove") return [change.object.id, DIRECTORIES];
          // The last older manager may have been upgraded or demoted.
          return change.action === "update" && change.previous.role === NodeRole.MANAGER
            ? [DIRECTORIES]
            : [];
        default:
          return [];
      }
    },

    reconcile(tx, id) {
      if (id === DIRECTORIES) return adoptDirectories(tx) ? 0 : undefined;
      if (!tx.nodes.get(id)) VOLUME_INVENTORIES.remove(tx, id);
      const service = tx.services.get(id);
      const homes = service ? observedHomes(volumeView(tx), service) : [];
      for (const home of homes.slice(0, MAX_WRITES)) {
        VOLUME_HOMES.put(tx, home.name, home);
        const fields = { volume: home.name, nodeId: home.nodeId };
        if (home.rivalNodeIds.length === 0) log.info("recorded the home of a volume", fields);
        else log.warn("a service writes a copy of its volume on another node", fields);
      }
      return homes.length > MAX_WRITES ? 0 : undefined;
    },
  };
}

function writerIds(tx: ReadTx): readonly string[] {
  return tx.services
    .all()
    .flatMap(({ id, spec }) => (mountsNeedingHome(spec).length > 0 ? id : []));
}
