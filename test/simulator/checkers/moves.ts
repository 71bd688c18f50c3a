import type { Change, ReadTx } from "../../../src/manager/store/store.ts";
import {
  NodeStatus_State,
  TaskState,
  type Node,
  type Task,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { isEvacuated } from "../../../src/model/node/findings.ts";
import { heldTaskOf, isHeld } from "../../../src/model/node/hold.ts";
import { writesStorage } from "../../../src/model/task/shared-storage.ts";

/** Tracks the only tasks that may share a slot in a stop-first service: replacements for tasks on down or held nodes, for those without data on unfit ones, and for rebalanced ones. */
export class MoveTracker {
  /** Ids of the tasks that a task was created beside, by the id of that task. */
  readonly #originals = new Map<string, readonly string[]>();

  get hasReplacements(): boolean {
    return this.#originals.size > 0;
  }

  /** Call it with each commit. */
  observe(changes: readonly Change[], tx: ReadTx): void {
    for (const { kind, action, object: task } of changes) {
      if (kind !== "task" || action !== "create") continue;
      const slotTasks = tx.tasks.inSlot(task.serviceId, task.slot);
      // A failed replacement is replaced in turn, even if the node has just returned.
      const inherited = slotTasks.flatMap(({ id }) => this.#originals.get(id) ?? []);
      const silent = slotTasks.filter((other) => mayBeReplaced(other, changes, tx));
      const ids = new Set([...inherited, ...silent.map(({ id }) => id)]);
      const rebalanced = LABELS.rebalancedTask.read(task.annotations.labels);
      if (rebalanced !== undefined) ids.add(rebalanced);
      const held = slotTasks.find(({ id }) => id === heldTaskOf(task));
      if (held && versionsOf(held.nodeId, changes, tx).some(isHeld)) ids.add(held.id);
      if (ids.size > 0) this.#originals.set(task.id, [...ids]);
    }
  }

  /** True if the task is a replacement and its original has not been given up. */
  isExtra(task: Task, tx: ReadTx): boolean {
    return (this.#originals.get(task.id) ?? []).some(
      (id) => id !== task.id && (tx.tasks.get(id)?.desiredState ?? Infinity) < TaskState.SHUTDOWN,
    );
  }
}

function mayBeReplaced({ nodeId, spec }: Task, changes: readonly Change[], tx: ReadTx): boolean {
  return versionsOf(nodeId, changes, tx).some(
    (node) =>
      node?.status.state === NodeStatus_State.DOWN || (isEvacuated(node) && !writesStorage(spec)),
  );
}

/** A commit may contain both the loss and the return of a node. */
function versionsOf(
  nodeId: string,
  changes: readonly Change[],
  tx: ReadTx,
): readonly (Node | undefined)[] {
  const versions: (Node | undefined)[] = [tx.nodes.get(nodeId)];
  for (const change of changes) {
    if (change.kind === "node" && change.object.id === nodeId)
      versions.push(change.action === "update" ? change.previous : change.object);
  }
  return versions;
}
