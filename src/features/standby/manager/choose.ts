import { orPrecondition } from "../../../manager/validation/refuse.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import { makeStandby, type Node, type Standby } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { newId } from "../../../system/entropy.ts";
import { followerTasks } from "../../volumes/manager/choose-target.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { candidatesOf } from "../core/candidates.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { changeRecord, linkRecord, sameGroup } from "./records.ts";
import { copyToSuccessor } from "./round.ts";
import { measurePool, poolOrder, type StandbyCall } from "./standby-call.ts";

/** Gives the group a new standby. A complete copy stays in use until another node has one. */
export async function chooseStandby(call: StandbyCall, group: StandbyGroup): Promise<void> {
  const tasks = followerTasks(group, call.clock.wallMs());
  const found = call.store.view((tx) => candidatesOf(volumeView(tx), group, tasks));
  // The error of a standby that stays says more.
  if (!found.ok && call.store.view((tx) => tx.nodes.get(group.record?.nodeId ?? ""))) return;
  const candidates = orPrecondition(found);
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
  const record = makeStandby({ id, nodeId: node.id, poolId: id, mode: group.mode ?? "" });
  call.pending.add(id);
  try {
    await call.update((tx) => STANDBYS.put(tx, id, record));
    await call.relay
      .call(node, poolOrder("reserve", { id, bytes }), call.signal)
      .catch((error: unknown) => {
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
export async function discardCopy(
  call: CommandCall,
  { id, nodeId, poolId }: Standby,
): Promise<void> {
  const node = call.store.view((tx) => tx.nodes.get(nodeId));
  if (node && call.store.view((tx) => unreachableProblem(volumeView(tx), node))) return;
  if (node) await call.relay.call(node, poolOrder("discard", { id: poolId }), call.signal);
  await call.update((tx) => STANDBYS.remove(tx, id));
}
