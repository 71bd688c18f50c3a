import { must } from "../../../base/assert.ts";
import { candidateTargets } from "../../volumes/manager/choose-target.ts";
import { changeHome, recordHome } from "../../../manager/volumes/locks.ts";
import { movePlanOf } from "../../volumes/manager/move.ts";
import { isWanted } from "../../../manager/orchestrator/task-order.ts";
import { VOLUME_INVENTORIES, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import {
  TaskState,
  makeVolumeInventory,
  type MoveVolumeRequest,
  type Node,
  type ObjectChange,
  type NodeChange,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { ChangeDeps } from "./change-deps.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { standbyStatusOf } from "../../../manager/volumes/core/standby.ts";
import { isReady } from "../../../scheduler/filters.ts";

export const UNCHECKED_MOVE =
  "Disk space, images and standalone containers are checked when a move begins.";

/** Writes the result of each move, as if its copy had succeeded. */
export function moveVolumes(
  tx: WriteTx,
  deps: ChangeDeps,
  requests: readonly MoveVolumeRequest[],
): readonly ObjectChange[] {
  const moved: ObjectChange[] = [];
  for (const request of requests) {
    // It may have gone along with an earlier one.
    if (!moved.some(({ name }) => name === request.name))
      moved.push(...moveVolume(tx, deps, request));
  }
  return moved;
}

function moveVolume(
  tx: WriteTx,
  deps: ChangeDeps,
  request: MoveVolumeRequest,
): readonly ObjectChange[] {
  const { names, services, source, running } = movePlanOf(tx, request);
  const needs = { ...request, names, services, sourceId: source.id };
  const target =
    standbyFor(tx, request) ??
    must(candidateTargets(tx, needs, deps.clock.wallMs())[0], "a move has a target");
  for (const name of names) recordHome(tx, name, source, running);
  const inventory = VOLUME_INVENTORIES.get(tx, target.id) ?? makeVolumeInventory();
  VOLUME_INVENTORIES.put(tx, target.id, {
    ...inventory,
    names: [...inventory.names, ...names],
    supersededNames: inventory.supersededNames.filter((name) => !names.includes(name)),
  });
  for (const name of names) changeHome(tx, deps, name, target);
  // The choice of the next target counts these tasks.
  for (const { task } of running) {
    for (const successor of tx.tasks.inSlot(task.serviceId, task.slot).filter(isWanted)) {
      const status = { ...successor.status, state: TaskState.PENDING };
      tx.update("task", { ...successor, nodeId: target.id, status });
    }
  }
  const fields = [{ name: "Home", before: displayName(source), after: displayName(target) }];
  return names.map((name) => ({ kind: "volume", name, action: "move", fields }));
}

/** Returns the volume's standby, if the move would go there. */
function standbyFor(tx: WriteTx, { name, nodeId }: MoveVolumeRequest): Node | undefined {
  const status = standbyStatusOf(volumeView(tx), name);
  const node = status?.copiedMs ? tx.nodes.get(status.nodeId) : undefined;
  return node && isReady(node) && ["", node.id].includes(nodeId) ? node : undefined;
}

/** The client has read the node's spec before the moves, which take the labels of directories along. */
export function afterMoves(change: NodeChange, moved: readonly ObjectChange[]): NodeChange {
  if (!change.spec) return change;
  const { annotations } = change.spec;
  const keys = moved.map(({ name }) => LABELS.tiedPath.key + name);
  const labels = Object.fromEntries(
    Object.entries(annotations.labels).filter(([key]) => !keys.includes(key)),
  );
  return { ...change, spec: { ...change.spec, annotations: { ...annotations, labels } } };
}
