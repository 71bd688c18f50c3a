import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import type { ReadTx } from "../../store/store.ts";
import { isAnchor, mountsOf } from "../../../model/task/named-volumes.ts";
import { strandedTasks } from "../../volumes/core/anchors.ts";
import { replaceTasks } from "../../volumes/locks.ts";
import { VOLUME_HOMES, volumeView } from "../../volumes/volume-records.ts";

/** Reunites services whose node has returned after only some of them had left it. A key is a service's id. */
export function anchoredTasks(deps: LoopDeps): Reconciler {
  return {
    name: "anchored tasks",

    allKeys: anchoredIds,

    keysFor: (change, tx) =>
      change.kind === "node" || VOLUME_HOMES.isChangedBy(change) ? anchoredIds(tx) : [],

    reconcile(tx, id) {
      const service = tx.services.get(id);
      const [task] = service ? strandedTasks(volumeView(tx), service) : [];
      if (!task) return undefined;
      replaceTasks(tx, deps, [task], "Traefik and its services have changed their node");
      return 0;
    },
  };
}

function anchoredIds(tx: ReadTx): readonly string[] {
  return tx.services
    .all()
    .flatMap(({ id, spec }) =>
      mountsOf(spec.task).some(({ source }) => isAnchor(source)) ? id : [],
    );
}
