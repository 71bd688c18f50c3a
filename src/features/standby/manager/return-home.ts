import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { isInUse } from "../../../manager/volumes/core/copies.ts";
import { checkLock, chooseHome, interruptUses, putLock } from "../../../manager/volumes/locks.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { newId } from "../../../system/entropy.ts";
import { untilListed, untilStopped, untilStored } from "../../volumes/manager/command-call.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { includes } from "../core/lineage.ts";
import { formerHomeOf, type FormerHome } from "../core/return-rule.ts";
import { describePool } from "./compare.ts";
import { markFormerCopies } from "./promote.ts";
import { homeLeases, sameGroup } from "./records.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import { homeNodeOf, type StandbyCall } from "./standby-call.ts";

/**
 * Undoes a failover after which no task has started, which also recovers the writes that it lost.
 * The caller must have the volumes' locks.
 */
export async function returnHome(
  call: StandbyCall,
  group: StandbyGroup,
  onStop: () => void,
): Promise<void> {
  const former = call.store.view((tx) => requireFormerHome(tx, group));
  const { names } = group;
  const { node } = former;
  const home = homeNodeOf(call, group);
  const keep = (): Promise<void> => call.update((tx) => keepFailover(tx, group));
  if (!(await isUnused(call, group)) || !(await isIntact(call, former))) return keep();
  const lock = { id: newId(call.entropy), activity: `moved back to ${displayName(node)}` };
  await call.update((tx) => {
    const uses = sameGroup(tx, group).uses.filter(
      (use) => isInUse(use) && use.task.nodeId === home.id,
    );
    for (const name of names) putLock(tx, name, lock);
    interruptUses(tx, call, uses, `volume ${names.join(", ")} is being ${lock.activity}`);
  });
  onStop();
  await unlessStalled(call, home, STALL_MS, async (signal) => {
    await untilStopped({ ...call, signal }, home, names);
    await untilStored(call.store, (tx) => homeLeases(tx, group).length === 0, signal);
  });
  // A task may have started before the lock.
  if (!(await isUnused(call, group))) return keep();
  await unlessStalled(call, node, STALL_MS, async (signal) => {
    for (const name of names)
      await call.relay.call(node, { action: "unmark", names: [name] }, signal);
  });
  await untilListed(call, node, names, "usable");
  await call.update((tx) => {
    requireFormerHome(tx, group);
    for (const name of names) {
      checkLock(tx, name, lock);
      chooseHome(tx, call, name, node);
    }
  });
  call.log.warn("returned to the former home, because no task had started on the new one", {
    volume: names.join(", "),
    nodeId: node.id,
  });
  await markFormerCopies(call, group);
}

/** Makes the latest failover final. */
export function keepFailover(tx: WriteTx, group: StandbyGroup): void {
  for (const name of sameGroup(tx, group).names) {
    const home = VOLUME_HOMES.get(tx, name);
    if (home?.failover)
      VOLUME_HOMES.put(tx, name, { ...home, failover: { ...home.failover, unusedSnapshot: "" } });
  }
}

function requireFormerHome(tx: ReadTx, group: StandbyGroup): FormerHome {
  return (
    formerHomeOf(volumeView(tx), sameGroup(tx, group)) ??
    precondition("the former home can no longer take the volumes back")
  );
}

/** The store may lack a task's reports, so only the node's own disk can tell. */
async function isUnused(call: StandbyCall, group: StandbyGroup): Promise<boolean> {
  return (await describePool(call, homeNodeOf(call, group), group.poolId))?.isUnused === true;
}

async function isIntact(
  call: StandbyCall,
  { node, poolId, snapshot }: FormerHome,
): Promise<boolean> {
  return includes((await describePool(call, node, poolId))?.history ?? [], snapshot);
}
