import { precondition } from "../../../manager/validation/refuse.ts";
import { foundAhead, vacated } from "../../../manager/volumes/core/standby-state.ts";
import { dataSinceMs, VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import { TaskState, type ConfirmHomeRequest } from "../../../model/generated/types.ts";
import { presenceOf } from "../../../model/node/condition.ts";
import { STANDBY_ABSENCE_MS } from "../../../model/node/timers.ts";
import { newId } from "../../../system/entropy.ts";
import { standbyGroups, type StandbyGroup } from "../core/groups.ts";
import { skips } from "../core/lineage.ts";
import { formerStandbys, sharesDiskWithStore } from "../core/lost-standby.ts";
import { takesRounds } from "../core/next-step.ts";
import { takenMsOf } from "../core/snapshots.ts";
import { askStandby, compareCopies, describePool, withoutConflict } from "./compare.ts";
import {
  isRecordCurrent,
  linkRecord,
  refreshRecord,
  sameGroup,
  observe,
  recordMount,
} from "./records.ts";
import { STALL_MS } from "./stall.ts";
import type { StandbyCall } from "./standby-call.ts";
import { replaceTasks } from "../../../manager/volumes/locks.ts";
import { homeNodeOf } from "./standby-call.ts";
import { LABELS } from "../../../model/labels/table.ts";

const POLL_MS = 250;
/** Time for the nodes to report their pools to a new leader. */
const REPORTS_MS = 10_000;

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
  for (const group of groups) {
    if (group.record?.nodeId) await confirm(call, group, taskId, termStartMs);
    if (group.record && group.poolId !== "")
      await confirmBySurvivors(call, group, taskId, termStartMs);
    await noteMount(call, group);
  }
}

/** The next round would also notice a reboot, but would then fail the requests that the new task has served. */
async function noteMount(call: StandbyCall, group: StandbyGroup): Promise<void> {
  if (group.mode !== "auto" || group.poolId === "") return;
  const services = call.store.view((tx) => tx.services.all());
  if (!services.some(({ spec }) => LABELS.confirm.isSet(spec.annotations.labels))) return;
  const facts = await describePool(call, homeNodeOf(call, group), group.poolId);
  await call.update((tx) => recordMount(tx, call, group, facts?.mountId ?? ""));
}

/** Records a surviving copy with writes that the home lacks as its standby, so that the user must choose. */
async function confirmBySurvivors(
  call: StandbyCall,
  group: StandbyGroup,
  taskId: string,
  termStartMs: number,
): Promise<void> {
  const { clock, store, signal } = call;
  const waitMs = termStartMs + REPORTS_MS - clock.monotonicMs();
  if (waitMs > 0 && store.view((tx) => tx.nodes.size > 2 && sharesDiskWithStore(tx, group)))
    await clock.sleep(waitMs, signal);
  signal.throwIfAborted();
  const copies = store.view((tx) =>
    formerStandbys(volumeView(tx), group, dataSinceMs(tx, group.names[0] ?? "")),
  );
  if (copies.length === 0) return;
  const home = await describePool(call, homeNodeOf(call, group), group.poolId);
  const ahead = copies.find(
    ({ snapshot }) => takenMsOf(snapshot) <= clock.wallMs() && skips(home?.history ?? [], snapshot),
  );
  if (!ahead) return;
  const { nodeId, poolId, snapshot, copiedMs } = ahead;
  const { names, mode = "manual" } = group;
  const copy = { nodeId, poolId, snapshot, copiedMs, names };
  const record = foundAhead(vacated({ id: newId(call.entropy), mode }), copy);
  await call.update((tx) => linkRecord(tx, sameGroup(tx, group), record));
  await replaceIfRunning(call, { ...group, record }, taskId);
  withoutConflict(call, { ...group, record });
}

async function confirm(
  call: StandbyCall,
  planned: StandbyGroup,
  taskId: string,
  termStartMs: number,
): Promise<void> {
  const { clock, store, signal } = call;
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
    await call.update((tx) => observe(tx, record, { hasUncheckedStart: true }));
  // The lag has stood still while the home was away, and must count again before the first write.
  if (!store.view((tx) => isRecordCurrent(tx, call, sameGroup(tx, group))))
    await call.update((tx) => refreshRecord(tx, call, group.names[0] ?? ""));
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

/** If the store has gone back in time with the home, only the standby knows. */
function isWorthWaiting({ store }: StandbyCall, group: StandbyGroup): boolean {
  return store.view((tx) => {
    const node = tx.nodes.get(group.record?.nodeId ?? "");
    if (!node || takesRounds(node)) return false;
    return sharesDiskWithStore(tx, group) || presenceOf(node) === "awaited";
  });
}
