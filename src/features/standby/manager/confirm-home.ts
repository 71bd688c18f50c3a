import { precondition } from "../../../manager/validation/refuse.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import { NodeRole, TaskState, type ConfirmHomeRequest } from "../../../model/generated/types.ts";
import { presenceOf } from "../../../model/node/condition.ts";
import { STANDBY_ABSENCE_MS } from "../../../model/node/timers.ts";
import { standbyGroups, type StandbyGroup } from "../core/groups.ts";
import { takesRounds } from "../core/next-step.ts";
import { askStandby, compareCopies, withoutConflict } from "./compare.ts";
import { changeRecord, sameGroup } from "./records.ts";
import { STALL_MS } from "./stall.ts";
import type { StandbyCall } from "./standby-call.ts";
import { replaceTasks } from "../../../manager/volumes/locks.ts";

const POLL_MS = 250;

/** Throws unless the node may start a task on these volumes. `termStartMs` is monotonic. */
export async function confirmHome(
  call: StandbyCall,
  nodeId: string,
  { names, taskId }: ConfirmHomeRequest,
  termStartMs: number,
): Promise<void> {
  const groups = call.store.view((tx) => {
    // The node may ask before it learns of the failover that has replaced it.
    const stale = names.find((name) =>
      VOLUME_HOMES.get(tx, name)?.supersededNodeIds.includes(nodeId),
    );
    if (stale !== undefined)
      precondition(`volume ${stale} is superseded on this node: see "skein volume ls"`);
    return standbyGroups(volumeView(tx)).filter(
      (each) => each.homeId === nodeId && each.names.some((name) => names.includes(name)),
    );
  });
  for (const group of groups)
    if (group.record?.nodeId) await confirm(call, group, taskId, termStartMs);
}

async function confirm(
  call: StandbyCall,
  planned: StandbyGroup,
  taskId: string,
  termStartMs: number,
): Promise<void> {
  const { clock, store, signal } = call;
  const id = planned.record?.id ?? "";
  const isNewTerm = (): boolean => clock.monotonicMs() - termStartMs < STANDBY_ABSENCE_MS;
  while (isNewTerm() && isWorthWaiting(call, planned)) {
    await clock.sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }
  const group = store.view((tx) => sameGroup(tx, planned));
  const copy = await askStandby(call, group, isNewTerm() ? STALL_MS : undefined);
  await compareCopies(call, group, copy);
  if (store.view((tx) => sameGroup(tx, group).record?.conflict))
    await replaceIfRunning(call, group, taskId);
  const { record } = withoutConflict(call, group);
  if (copy?.isLost !== false && record?.hasUncheckedStart === false)
    await call.update((tx) => changeRecord(tx, id, { hasUncheckedStart: true }));
}

/** An old journal can be about to start a task that the store has as running. It would count as running for ever. */
function replaceIfRunning(call: StandbyCall, group: StandbyGroup, taskId: string): Promise<void> {
  return call.update((tx) => {
    const { task } = sameGroup(tx, group).uses.find((use) => use.task.id === taskId) ?? {};
    if (task?.nodeId !== group.homeId || task.desiredState !== TaskState.RUNNING) return;
    if (task.status.state === TaskState.RUNNING)
      replaceTasks(tx, call, [task], "its node has returned with an older disk");
  });
}

/** With fewer than three managers, the store can go back in time with the home, and only the standby knows. */
function isWorthWaiting({ store }: StandbyCall, { homeId, record }: StandbyGroup): boolean {
  return store.view((tx) => {
    const node = tx.nodes.get(record?.nodeId ?? "");
    if (!node || takesRounds(node)) return false;
    const managers = tx.nodes.all().filter(({ role }) => role === NodeRole.MANAGER);
    const sharesDisk = managers.length < 3 && managers.some(({ id }) => id === homeId);
    return sharesDisk || presenceOf(node) === "awaited";
  });
}
