import { OperationalError } from "../../../base/errors.ts";
import { removeLease } from "../../../manager/replicated-store/records/lease-records.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { updateTask } from "../../../manager/store/update-task.ts";
import { notFound, precondition } from "../../../manager/validation/refuse.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import { hasCopy, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { changeHome } from "../../../manager/volumes/locks.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeFailover,
  TaskState,
  type Failover,
  type Standby,
  type Task,
} from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isLossless } from "../../../model/status/standby-status.ts";
import { mountsOf } from "../../../model/task/named-volumes.ts";
import { instantText } from "../../../model/time.ts";
import { untilListed, type CommandCall } from "../../volumes/manager/command-call.ts";
import { markCopies } from "../../volumes/manager/tidy.ts";
import { predatesMove, hasLastWrites } from "../core/failover-rule.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { isSnapshotName, takenMsOf } from "../core/snapshots.ts";
import { homeLeases, sameGroup } from "./records.ts";
import { giveUpCopy } from "./round.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import { noFacts, poolOrder, standbyOf, type StandbyCall } from "./standby-call.ts";
import { withFailover } from "../../../manager/volumes/core/failovers.ts";
import { hasConfirmedWrites } from "../../../manager/volumes/core/confirmations.ts";

const OPEN_MS = 4 * STALL_MS;

/** Says why the promotion must not happen, or no longer. */
export type Objection = (tx: ReadTx, group: StandbyGroup) => string | undefined;

/** Promotes the standby without the home's help. The caller must have the volumes' locks. */
export async function failOver(
  call: StandbyCall,
  planned: StandbyGroup,
  objection: Objection,
  cause: "auto" | "command",
): Promise<void> {
  const check: Objection = (tx, group) => {
    const text = objection(tx, group);
    return text && refuseFailover(group, text);
  };
  const group = call.store.view((tx) => sameGroup(tx, planned));
  call.store.view((tx) => check(tx, group));
  const { node } = standbyOf(call, group);
  await makeWay(call, group);
  const { snapshot, copiedMs } = await openCopy(call, group);
  const failover = await call.update((tx) => {
    // If the home has returned by now, it has more data.
    check(tx, sameGroup(tx, group));
    // A renewal would open the network of a task that still runs on the former home.
    for (const lease of homeLeases(tx, group))
      if (call.leaseTimer.remainingMs(tx, lease.taskId) <= 0) removeLease(tx, lease);
    const hostname = VOLUME_HOMES.get(tx, group.names[0] ?? "")?.hostname ?? "";
    const atMs = Math.floor(call.clock.wallMs());
    const wasOutdated = group.record?.conflict === "older" || predatesMove(volumeView(tx), group);
    const mayReturn = cause === "auto" && !wasOutdated && !group.record?.homeCheck?.damage;
    const former = { nodeId: group.homeId, hostname, wasOutdated };
    const unusedSnapshot = mayReturn ? snapshot : "";
    const isWhole =
      hasLastWrites(volumeView(tx), group) && hasLastWrites(volumeView(tx), sameGroup(tx, group));
    const lostSinceMs = isWhole ? atMs : Math.min(copiedMs, atMs - 1);
    const keepsConfirmed = group.names.every((name) => hasConfirmedWrites(volumeView(tx), name));
    const made = makeFailover({ atMs, lostSinceMs, ...former, unusedSnapshot, keepsConfirmed });
    changeHomes(tx, call, group, made);
    startSuccessors(tx, group);
    return made;
  });
  const reason = isLossless(failover)
    ? "its home has shut down"
    : `writes since ${instantText(failover.lostSinceMs)} are lost`;
  call.log.warn("failed over to a standby", {
    volume: group.names.join(", "),
    nodeId: node.id,
    reason,
  });
  await markFormerCopies(call, group);
}

export function refuseFailover({ names }: StandbyGroup, reason: string): never {
  return precondition(`volume ${names.join(", ")} cannot fail over: ${reason}`);
}

/**
 * A broken home may never confirm that its tasks have stopped. A successor need not wait for that if it
 * waits for their lease anyway, or shares no storage with them.
 */
function startSuccessors(tx: WriteTx, { services, names, homeId }: StandbyGroup): void {
  const isSeparate = ({ spec }: Task): boolean =>
    mountsOf(spec).every(
      ({ readonly, source }) => readonly || source === "" || names.includes(source),
    );
  for (const task of services.flatMap(({ id, spec }) =>
    spec.replicated ? tx.tasks.ofService(id) : [],
  )) {
    if (task.desiredState !== TaskState.READY || task.nodeId !== "") continue;
    if (needsLease(task) || (isUp(tx.nodes.get(homeId)) && isSeparate(task)))
      updateTask(tx, { ...task, desiredState: TaskState.RUNNING });
  }
}

/** Has the standby's node rename its older copies of the volumes, such as those from its time as the home. */
export async function makeWay(call: CommandCall, group: StandbyGroup): Promise<void> {
  const { record, node } = standbyOf(call, group);
  const isInTheWay = (view: VolumeView, name: string): boolean =>
    hasCopy(view, node.id, name) === true && poolOn(view, node.id, name) !== record.poolId;
  const names = call.store.view((tx) =>
    group.names.filter((name) => isInTheWay(volumeView(tx), name)),
  );
  if (names.length > 0) {
    const order = poolOrder("pool-vacate", { id: record.poolId }, names);
    await unlessStalled(call, node, OPEN_MS, (signal) => call.relay.call(node, order, signal));
    await untilListed(call, node, names, "gone");
  }
  // Otherwise `tidy` would mark the promoted copy after an interruption, and it could never be used.
  await call.update((tx) => {
    for (const home of sameGroup(tx, group).names.flatMap(
      (name) => VOLUME_HOMES.get(tx, name) ?? [],
    )) {
      if (!home.supersededNodeIds.includes(node.id) || hasCopy(volumeView(tx), node.id, home.name))
        continue;
      const supersededNodeIds = home.supersededNodeIds.filter((id) => id !== node.id);
      VOLUME_HOMES.put(tx, home.name, { ...home, supersededNodeIds });
    }
  });
}

/** Has the standby turn its newest snapshot into volumes. Returns that snapshot. */
export async function openCopy(
  call: CommandCall,
  group: StandbyGroup,
): Promise<Pick<Standby, "snapshot" | "copiedMs">> {
  const { record, node } = standbyOf(call, group);
  const pool = { id: record.poolId, base: record.snapshot };
  const order = poolOrder("pool-promote", pool, group.names);
  const replies = await unlessStalled(call, node, OPEN_MS, (signal) =>
    call.relay.call(node, order, signal),
  );
  const { isLost, snapshot } = replies[0]?.pool ?? noFacts(node);
  if (isLost) return giveUpCopy(call, group, displayName(node));
  await untilListed(call, node, group.names, "usable", replies);
  // The record also knows for how long the home stayed unchanged after that snapshot.
  if (snapshot === record.snapshot) return record;
  const takenMs = isSnapshotName(snapshot) ? takenMsOf(snapshot) : Infinity;
  return takenMs <= call.clock.wallMs() ? { snapshot, copiedMs: takenMs } : record;
}

/** The commit point of a failover or a switch. */
export function changeHomes(
  tx: WriteTx,
  call: CommandCall,
  planned: StandbyGroup,
  failover?: Failover,
): void {
  const { names, record } = sameGroup(tx, planned);
  if (names.join() !== planned.names.join())
    throw new OperationalError(
      "aborted",
      `the users of volume ${names.join(", ")} have changed: try again`,
    );
  const node = tx.nodes.get(record?.nodeId ?? "") ?? notFound("node", record?.nodeId ?? "");
  for (const name of names) {
    const generation = VOLUME_HOMES.get(tx, name)?.generation ?? 0;
    changeHome(tx, call, name, node);
    const home = VOLUME_HOMES.get(tx, name);
    if (!home) continue;
    // If no write is lost, the replies that still wait may be confirmed on the new home.
    const next = !failover || isLossless(failover) ? { ...home, generation } : home;
    VOLUME_HOMES.put(tx, name, failover ? withFailover(next, failover) : next);
  }
}

/** If this fails, `tidy` repeats it. */
export async function markFormerCopies(
  call: CommandCall,
  { names }: Pick<StandbyGroup, "names">,
): Promise<void> {
  for (const name of names) await markCopies(call, name).catch(() => undefined);
}
