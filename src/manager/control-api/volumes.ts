import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  TaskState,
  makeListVolumeSummariesResponse,
  makeReportVolumesResponse,
  type VolumeInventory,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withTaskLabel } from "../../model/labels/task-cause.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { MAX_INVENTORY_NAMES, MAX_VOLUME_NAME_CHARS } from "../../model/task/named-volumes.ts";
import { planHomeChange } from "../../scheduler/volumes/home-change.ts";
import { summaryOf, usesByName } from "../../scheduler/volumes/summaries.ts";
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
          names.some((each) => each.length > MAX_VOLUME_NAME_CHARS)
        )
          invalid(
            `names: at most ${MAX_INVENTORY_NAMES} names of ${MAX_VOLUME_NAME_CHARS} characters`,
          );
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
  const change = planHomeChange(view, name, node, uses);
  if (!change.ok) precondition(change.error);
  VOLUME_HOMES.put(tx, name, change.value.home);
  // A task on a down node must not stay when the node returns. REMOVE frees its slot in any case.
  for (const task of change.value.displaced) {
    const reason = `the home of volume ${name} changed`;
    const removed = { ...task, desiredState: TaskState.REMOVE };
    updateTask(tx, withTaskLabel(removed, LABELS.stoppedBecause.key, reason));
  }
}
