import { presenceOf } from "../../../model/node/condition.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import type { ReadTx } from "../../store/store.ts";
import { isInUse } from "../../volumes/core/copies.ts";
import { homeOn } from "../../volumes/core/homes.ts";
import { returnedHost } from "../../volumes/core/identity.ts";
import { usesByName } from "../../volumes/core/summaries.ts";
import { follows } from "../../volumes/core/volume-rule.ts";
import { replaceTasks } from "../../volumes/locks.ts";
import { VOLUME_INVENTORIES, putHome, volumeView } from "../../volumes/volume-records.ts";
import { poolOn } from "../../volumes/core/standby.ts";

/** Gives homes back to a host that has joined again under a new node id. A key is a volume's name. */
export function returningHosts(deps: LoopDeps): Reconciler {
  return {
    name: "returning hosts",

    allKeys: returnedNames,

    keysFor(change, tx) {
      if (change.kind !== "node")
        return VOLUME_INVENTORIES.isChangedBy(change) ? returnedNames(tx) : [];
      const isSame =
        change.action === "update" && presenceOf(change.previous) === presenceOf(change.object);
      return isSame ? [] : returnedNames(tx);
    },

    reconcile(tx, name) {
      const view = volumeView(tx);
      const former = view.homes.get(name);
      const node = former && returnedHost(view, former);
      if (!node) return undefined;
      const stranded = (usesByName(view).get(name) ?? []).flatMap((use) =>
        isInUse(use) && use.task.nodeId === former.nodeId && follows(view, use, former)
          ? use.task
          : [],
      );
      putHome(tx, {
        ...homeOn(view, name, node),
        // The host may have returned with an older disk, which only its standby can show.
        standbyId: poolOn(view, node.id, name) === "" ? "" : former.standbyId,
        // If the former id ever connects again, it has another disk.
        supersededNodeIds: [...former.supersededNodeIds, former.nodeId].filter((id) =>
          tx.nodes.get(id),
        ),
        rivalNodeIds: former.rivalNodeIds.filter((id) => id !== node.id),
      });
      replaceTasks(tx, deps, stranded, `the host of volume ${name} joined again`);
      deps.log.info("the home of a volume joined again", { volume: name, nodeId: node.id });
      return undefined;
    },
  };
}

function returnedNames(tx: ReadTx): readonly string[] {
  const view = volumeView(tx);
  return view.homes.all().flatMap((home) => (returnedHost(view, home) ? home.name : []));
}
