import { OperationalError } from "../../base/errors.ts";
import {
  TaskState,
  makeVolumeHome,
  type Node,
  type Task,
  type VolumeHold,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withTaskLabel } from "../../model/labels/task-cause.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { needsHome } from "../../model/task/named-volumes.ts";
import { timestampOf } from "../../model/time.ts";
import type { VolumeUse } from "./core/copies.ts";
import { planHomeChange } from "./core/home-change.ts";
import { homeOn } from "./core/homes.ts";
import { lossesAfterReturn } from "./core/losses.ts";
import { usesByName } from "./core/summaries.ts";
import { currentHome } from "./core/volume-view.ts";
import { newId } from "../../system/entropy.ts";
import { isWanted, newestOf } from "../orchestrator/task-order.ts";
import { VOLUME_HOMES, volumeView, putHome } from "./volume-records.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { updateTask } from "../store/update-task.ts";
import { precondition, orPrecondition } from "../validation/refuse.ts";
import { checkGates } from "../validation/validate-features.ts";
import { hasAllObjects, splitSlot, successorTask } from "../specs/successor.ts";
import { directoryPath } from "./core/directories.ts";
import type { Context } from "../../system/context.ts";
import { isRewinding, rewindProblem } from "./core/rewinding.ts";
import { withNewGeneration } from "./core/confirmations.ts";

// The transactions of the volume commands. No command ends its lock when it fails: `tidy` ends every
// lock that has no running command, which also covers the loss of the leader. Its stored name is `hold`.

type TaskDeps = Pick<Context, "clock" | "entropy">;

/** Until the home changes, a copy that appears on `target` counts as superseded. */
export function putLock(tx: WriteTx, name: string, lock: VolumeHold, target?: Node): void {
  checkGates(tx, [GATES.volumeHomes]);
  const home =
    VOLUME_HOMES.get(tx, name) ??
    makeVolumeHome({ name, path: directoryPath(volumeView(tx), name) });
  if (isRewinding(home)) precondition(rewindProblem(home));
  const added = target && target.id !== home.nodeId ? [target.id] : [];
  const supersededNodeIds = [...new Set([...home.supersededNodeIds, ...added])];
  VOLUME_HOMES.put(tx, name, { ...home, supersededNodeIds, hold: lock });
}

/** For a command that replaces all of the volume's data. Its own lock must follow in this transaction. */
export function abandonRewind(tx: WriteTx, name: string): void {
  const home = VOLUME_HOMES.get(tx, name);
  if (home?.rewind) VOLUME_HOMES.put(tx, name, { ...home, rewind: undefined });
}

/** In a cluster without homes, tasks wait only for a volume that has one. */
export function recordHome(
  tx: WriteTx,
  name: string,
  node: Node,
  uses: readonly VolumeUse[],
): void {
  const view = volumeView(tx);
  const writer = uses.find((use) => use.name === name && needsHome(use.service.spec, use.mount));
  if (!currentHome(view, name)) putHome(tx, homeOn(view, name, node, writer));
}

/** If another leader has ended the lock, a task may have written to the volume since. */
export function checkLock(tx: ReadTx, name: string, lock: VolumeHold): void {
  if (VOLUME_HOMES.get(tx, name)?.hold?.id !== lock.id)
    throw new OperationalError("aborted", "the leader has changed: try again");
}

/** Without `node`, gives up the volume's data. */
export function changeHome(
  tx: WriteTx,
  call: TaskDeps,
  name: string,
  node: Node | undefined,
): void {
  checkGates(tx, [GATES.volumeHomes]);
  const view = volumeView(tx);
  const uses = usesByName(view).get(name) ?? [];
  const { home, displaced } = orPrecondition(planHomeChange(view, name, node, uses));
  const nowMs = Math.floor(call.clock.wallMs());
  const loss = node ? {} : { forgottenMs: nowMs, unprotectedMs: 0 };
  putHome(tx, withNewGeneration({ ...home, ...loss, mountId: "" }, nowMs));
  replaceTasks(tx, call, displaced, `the home of volume ${name} changed`);
}

/** Like `changeHome`, but the node's copy is used as it is, without the writes of the present home. */
export function chooseHome(
  tx: WriteTx,
  call: TaskDeps,
  name: string,
  node: Node | undefined,
): void {
  const home = VOLUME_HOMES.get(tx, name);
  if (home && node) {
    const losses = lossesAfterReturn(home, node.id, Math.floor(call.clock.wallMs()));
    VOLUME_HOMES.put(tx, name, { ...home, losses });
  }
  changeHome(tx, call, name, node);
}

export function checkRestartable(tx: ReadTx, uses: readonly VolumeUse[]): void {
  for (const { service, task } of uses) {
    if (hasAllObjects(tx, { ...service.spec, task: task.spec })) continue;
    const { name } = service.spec.annotations;
    precondition(
      `${name} could not start again, because its task uses a secret, config or network that was removed: complete the update of ${name} first`,
    );
  }
}

/** Stops the users for the duration of a command, unless one of them could not start again. */
export function interruptUses(
  tx: WriteTx,
  deps: TaskDeps,
  uses: readonly VolumeUse[],
  reason: string,
): void {
  checkRestartable(tx, uses);
  replaceTasks(
    tx,
    deps,
    uses.map(({ task }) => task),
    reason,
  );
}

/** Stops the tasks. Each gets a successor with its slot and spec, whatever its restart policy says. */
export function replaceTasks(
  tx: WriteTx,
  { clock, entropy }: TaskDeps,
  tasks: Iterable<Task>,
  reason: string,
): void {
  for (const task of new Set(tasks)) {
    const service = tx.services.get(task.serviceId);
    // A job replaces a removed task itself.
    const desiredState = service?.spec.replicated ? TaskState.SHUTDOWN : TaskState.REMOVE;
    updateTask(tx, withTaskLabel({ ...task, desiredState }, LABELS.stoppedBecause.key, reason));
    if (!service?.spec.replicated) continue;
    const { slotTasks, trials } = splitSlot(tx, service, task);
    if (slotTasks.some(isWanted)) continue;
    const target = { slot: task.slot, nodeId: "", spec: task };
    const at = timestampOf(clock.wallMs());
    const origin = { id: newId(entropy), at, desiredState: TaskState.READY };
    const successor = successorTask(tx, service, target, origin, reason);
    const returning = withTaskLabel(successor, LABELS.returnsTo.key, task.nodeId);
    tx.create("task", returning, newestOf([...slotTasks, ...trials])?.meta.createdAt);
  }
}
