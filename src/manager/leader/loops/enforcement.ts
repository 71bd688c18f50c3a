import { TaskState, makeTaskStatus } from "../../../model/generated/types.ts";
import { timestampOf } from "../../../model/time.ts";
import { findNoncompliantTasks } from "../../orchestrator/enforce.ts";
import { updateTask } from "../../store/update-task.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { ENFORCER_MESSAGE } from "../../../model/status/stored-texts.ts";
import { MAX_WRITES } from "../../store/store.ts";

/**
 * Marks tasks REJECTED when their node no longer satisfies their constraints or reservations. The
 * replacement loop then moves them to other nodes.
 */
export function enforcement({ clock }: LoopDeps): Reconciler {
  return {
    name: "enforcement",

    allKeys: (tx) => tx.nodes.all().map(({ id }) => id),

    keysFor(change) {
      if (change.kind !== "node" || change.action !== "update") return [];
      const { object: after, previous: before } = change;
      const isUnchanged =
        after.spec === before.spec &&
        after.description === before.description &&
        after.role === before.role &&
        after.status.addr === before.status.addr;
      return isUnchanged ? [] : [after.id];
    },

    reconcile(tx, nodeId) {
      const node = tx.nodes.get(nodeId);
      if (!node) return undefined;
      const noncompliant = findNoncompliantTasks(node, tx.tasks.onNode(nodeId), (id) =>
        tx.services.get(id),
      );
      for (const task of noncompliant.slice(0, MAX_WRITES)) {
        updateTask(tx, {
          ...task,
          status: makeTaskStatus({
            ...task.status,
            state: TaskState.REJECTED,
            timestamp: timestampOf(clock.wallMs()),
            message: ENFORCER_MESSAGE,
            err: "assigned node no longer meets constraints", // Source: swarmkit constraintenforcer.
          }),
        });
      }
      return noncompliant.length > MAX_WRITES ? 0 : undefined;
    },
  };
}
