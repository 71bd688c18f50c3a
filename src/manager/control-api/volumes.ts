import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  NodeStatus_State,
  TaskState,
  makeListVolumeSummariesResponse,
  makeReportVolumesResponse,
  makeVolumeHome,
  type Node,
  type VolumeHome,
  type VolumeInventory,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withTaskLabel } from "../../model/labels/task-cause.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { displayName } from "../../model/node/node-name.ts";
import { MAX_INVENTORY_NAMES, isSoleWriter } from "../../model/task/named-volumes.ts";
import { isInUse, nodesWithCopy, type VolumeUse } from "../../scheduler/volumes/copies.ts";
import { homeOn } from "../../scheduler/volumes/homes.ts";
import { summaryOf, usesByName } from "../../scheduler/volumes/summaries.ts";
import { follows } from "../../scheduler/volumes/volume-rule.ts";
import { hasCopy, type VolumeView } from "../../scheduler/volumes/volume-view.ts";
import { callerIdOf, serve, type Route } from "../../system/rpc.ts";
import { VolumesService } from "../../wire/generated/services.ts";
import {
  VOLUME_HOMES,
  VOLUME_INVENTORIES,
  volumeView,
} from "../replicated-store/volume-records.ts";
import type { Store, WriteTx } from "../store/store.ts";
import { updateTask } from "../store/update-task.ts";
import { invalid, notFound, precondition } from "../validation/refuse.ts";
import { checkGates } from "../validation/validate-features.ts";
import { onBehalfOf, type ControlDeps } from "./control-deps.ts";

/** A volume is a directory, so its name is a file name. */
const MAX_NAME_CHARS = 255;

export function volumeRoutes({ store }: ControlDeps): readonly Route[] {
  return [
    serve(VolumesService.List, async () =>
      store.view((tx) => {
        const view = volumeView(tx);
        const volumes = [...usesByName(view)].map(([name, uses]) => summaryOf(view, name, uses));
        return makeListVolumeSummariesResponse({ volumes });
      }),
    ),
    serve(VolumesService.SetHome, ({ name, nodeId }, context) =>
      store.update((tx) => {
        setHome(tx, name, nodeId);
        const view = volumeView(tx);
        return summaryOf(view, name, usesByName(view).get(name) ?? []);
      }, onBehalfOf(context)),
    ),
  ];
}

/** The routes that agents call, which followers forward. */
export function inventoryRoutes({ store }: { readonly store: Store }): readonly Route[] {
  return [
    serve(VolumesService.Report, async (inventory, context) => {
      for (const names of [inventory.names, inventory.otherNames]) {
        if (
          names.length > MAX_INVENTORY_NAMES ||
          names.some((each) => each.length > MAX_NAME_CHARS)
        )
          invalid(`names: at most ${MAX_INVENTORY_NAMES} names of ${MAX_NAME_CHARS} characters`);
      }
      await store.update((tx) => putInventory(tx, callerIdOf(context), inventory), {
        divisible: true,
      });
      return makeReportVolumesResponse();
    }),
  ];
}

function putInventory(tx: WriteTx, nodeId: string, inventory: VolumeInventory): void {
  if (!tx.nodes.get(nodeId)) notFound("node", nodeId);
  for (const name of inventory.names) {
    const home = VOLUME_HOMES.get(tx, name);
    if (home?.nodeId === nodeId && !home.isCreated)
      VOLUME_HOMES.put(tx, name, { ...home, isCreated: true });
  }
  if (!deepEqual(VOLUME_INVENTORIES.get(tx, nodeId), inventory))
    VOLUME_INVENTORIES.put(tx, nodeId, inventory);
}

function setHome(tx: WriteTx, name: string, nodeId: string): void {
  checkGates(tx, [GATES.volumeHomes]);
  const view = volumeView(tx);
  const uses = usesByName(view).get(name) ?? notFound("volume", name);
  const node = nodeId === "" ? undefined : (tx.nodes.get(nodeId) ?? notFound("node", nodeId));
  const home = node ? chosenHome(view, name, node, uses) : noHome(view, name);
  const displaced = uses.filter(
    (use) => isInUse(use) && use.task.nodeId !== nodeId && follows(view, use, home),
  );
  if (!node) checkUnused(view, displaced);
  const others = [view.homes.get(name)?.nodeId ?? "", ...nodesWithCopy(view, name, uses)];
  const supersededNodeIds = [...new Set([...home.supersededNodeIds, ...others])].filter(
    (id) => id !== nodeId && tx.nodes.get(id) !== undefined,
  );
  VOLUME_HOMES.put(tx, name, { ...home, supersededNodeIds });
  // A task on a down node must not stay when the node returns. REMOVE frees its slot in any case.
  for (const task of new Set(displaced.map((use) => use.task))) {
    const reason = `the home of volume ${name} changed`;
    const removed = { ...task, desiredState: TaskState.REMOVE };
    updateTask(tx, withTaskLabel(removed, LABELS.stoppedBecause.key, reason));
  }
}

function chosenHome(
  view: VolumeView,
  name: string,
  node: Node,
  uses: readonly VolumeUse[],
): VolumeHome {
  if (hasCopy(view, node.id, name) === false) {
    precondition(
      `${displayName(node)} has no volume ${name}: create and fill it there first, ` +
        `or run "skein volume forget ${name}" to start with an empty volume`,
    );
  }
  const writer = uses.find(({ service, mount }) => isSoleWriter(service.spec, mount));
  return homeOn(view, name, node, writer);
}

function noHome(view: VolumeView, name: string): VolumeHome {
  const { serviceName, slot, supersededNodeIds } = view.homes.get(name) ?? makeVolumeHome();
  return makeVolumeHome({ name, serviceName, slot, supersededNodeIds });
}

function checkUnused(view: VolumeView, uses: readonly VolumeUse[]): void {
  for (const { name, service, task } of uses) {
    const node = view.nodes.get(task.nodeId);
    if (node?.status.state !== NodeStatus_State.READY) continue;
    const user = service.spec.annotations.name;
    precondition(
      `volume ${name} is in use by ${user} on ${displayName(node)}: run "skein service scale ${user}=0" first`,
    );
  }
}
