import { orPrecondition } from "../../../manager/validation/refuse.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import { makeStandby, type Node, type Standby } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { newId } from "../../../system/entropy.ts";
import { followerTasks } from "../../volumes/manager/choose-target.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { candidatesOf } from "../core/candidates.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { changeRecord, linkRecord, sameGroup } from "./records.ts";
import { copyToSuccessor } from "./round.ts";
import { measurePool, poolOrder, type StandbyCall } from "./standby-call.ts";
import { hasUnknownWrites } from "../core/comparison.ts";
import { describePool, requireCurrentHome } from "./compare.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";

/** Creating a large pool shows no progress until it ends. */
const RESERVE_MS = 4 * STALL_MS;

/** Gives the group a new standby. A complete copy stays in use until another node has one. */
export async function chooseStandby(call: StandbyCall, planned: StandbyGroup): Promise<void> {
  const tasks = followerTasks(planned, call.clock.wallMs());
  const found = call.store.view((tx) => candidatesOf(volumeView(tx), planned, tasks));
  // The error of a standby that stays says more.
  if (!found.ok && call.store.view((tx) => tx.nodes.get(planned.record?.nodeId ?? ""))) return;
  const candidates = orPrecondition(found);
  const group = await requireCurrentHome(call, planned);
  const { usedBytes } = await measurePool(call, group);
  const failures: unknown[] = [];
  for (const node of candidates) {
    try {
      await appoint(call, group, node, usedBytes, (error) => failures.push(error));
      return;
    } catch (error) {
      // Further attempts with a home that has failed would delay the failover.
      if (call.signal.aborted || !failures.includes(error)) throw error;
    }
  }
  throw failures[0];
}

/** Writes the record first, so that the pool is deleted after any failure. */
async function appoint(
  call: StandbyCall,
  group: StandbyGroup,
  node: Node,
  bytes: number,
  onStandbyFault: (error: unknown) => void,
): Promise<void> {
  const id = newId(call.entropy);
  const record = makeStandby({
    id,
    nodeId: node.id,
    poolId: id,
    mode: group.mode ?? "",
    homeCheck: group.record?.homeCheck,
  });
  call.pending.add(id);
  try {
    await call.update((tx) => STANDBYS.put(tx, id, record));
    await unlessStalled(call, node, RESERVE_MS, (signal) =>
      call.relay.call(node, poolOrder("reserve", { id, bytes }), signal),
    ).catch((error: unknown) => {
      onStandbyFault(error);
      throw error;
    });
    const former = group.record;
    if (former?.names.length && call.store.view((tx) => tx.nodes.get(former.nodeId))) {
      const error = `${displayName(node)} is receiving a copy to replace it`;
      await call.update((tx) => changeRecord(tx, former.id, { error }));
      await copyToSuccessor(call, group, { record, node }, { onStandbyFault });
    } else {
      await call.update((tx) => linkRecord(tx, sameGroup(tx, group), record));
    }
    call.log.info("chose a standby", { volume: group.names.join(", "), nodeId: node.id });
  } finally {
    call.pending.delete(id);
  }
}

/** Deletes a copy that no home names. The record stays while its node is away. */
export async function discardCopy(call: CommandCall, record: Standby): Promise<void> {
  const { id, nodeId, poolId } = record;
  const node = call.store.view((tx) => tx.nodes.get(nodeId));
  if (node && call.store.view((tx) => unreachableProblem(volumeView(tx), node))) return;
  if (node && (await mayBeLastCopy(call, node, record)))
    call.log.warn("kept a former standby's copy, which has writes that the cluster does not know", {
      volume: record.names.join(", "),
      nodeId,
    });
  else if (node) await call.relay.call(node, poolOrder("discard", { id: poolId }), call.signal);
  await call.update((tx) => STANDBYS.remove(tx, id));
}

/** A store that has gone back in time may have replaced a standby that was away. */
async function mayBeLastCopy(call: CommandCall, node: Node, record: Standby): Promise<boolean> {
  const copy = await describePool(call, node, record.poolId);
  // A pool with a history has volumes, and the node keeps it anyway.
  if (!copy?.snapshot || copy.snapshot === record.snapshot || copy.history.length > 0) return false;
  const group = call.store.view((tx) => groupWith(volumeView(tx), record.names[0] ?? ""));
  const home = call.store.view((tx) => tx.nodes.get(group?.homeId ?? ""));
  const facts = home && group?.poolId ? await describePool(call, home, group.poolId) : undefined;
  return hasUnknownWrites(record, copy.snapshot, facts?.history ?? []);
}
