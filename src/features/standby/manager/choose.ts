import { orPrecondition } from "../../../manager/validation/refuse.ts";
import {
  observed,
  reserved,
  stateOf,
  vacated,
} from "../../../manager/volumes/core/standby-state.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import { type Node, type Standby } from "../../../model/generated/types.ts";
import { newId } from "../../../system/entropy.ts";
import { followerTasks } from "../../volumes/manager/choose-target.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { candidatesOf } from "../core/candidates.ts";
import { type StandbyGroup } from "../core/groups.ts";
import { fillSuccessor } from "./fill.ts";
import { linkRecord, sameGroup } from "./records.ts";
import {
  measurePool,
  poolOrder,
  ignoreOperational,
  standbyOf,
  type TurnCall,
} from "./standby-call.ts";
import { requireCurrentHome } from "./compare.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import { must } from "../../../base/assert.ts";
import { failoverLoads, rankOffers, type Offer } from "../core/standby-ranking.ts";
import { keepCommonPoint } from "./points.ts";

/** Creating a large pool shows no progress until it ends. */
const RESERVE_MS = 4 * STALL_MS;
/** A node that does not report its free space in this time is tried last. */
const SPACE_MS = 2_000;
/** Balance is not worth a whole copy of a larger pool. */
const MAX_SPREAD_BYTES = 2 ** 30;

/** Gives the group a new standby. A complete copy stays in use until another node has one. */
export async function chooseStandby(call: TurnCall, planned: StandbyGroup): Promise<void> {
  const tasks = followerTasks(planned, call.clock.wallMs());
  const found = call.store.view((tx) => candidatesOf(volumeView(tx), planned, tasks));
  // The error of a standby that stays says more.
  if (!found.ok && call.store.view((tx) => tx.nodes.get(planned.record?.nodeId ?? ""))) return;
  const candidates = orPrecondition(found);
  const group = await requireCurrentHome(call, planned);
  const { usedBytes } = await measurePool(call, group);
  const failures: unknown[] = [];
  const offers = await offersOf(call, candidates, usedBytes);
  while (offers.size > 0) {
    try {
      await appoint(call, group, offers, usedBytes, (error) => failures.push(error));
      return;
    } catch (error) {
      // Further attempts with a home that has failed would delay the failover.
      if (call.signal.aborted || !failures.includes(error)) throw error;
    }
  }
  throw failures[0];
}

/** Uses a node that was added or has returned, so that the next failover does not put all projects on one host. */
export async function spreadStandby(call: TurnCall, planned: StandbyGroup): Promise<void> {
  const { record, node: present } = standbyOf(call, planned);
  if (stateOf(record) !== "complete" || record.error !== "" || record.homeCheck?.damage) return;
  const tasks = followerTasks(planned, call.clock.wallMs());
  const emptier = call.store.view((tx) => {
    const found = candidatesOf(volumeView(tx), planned, tasks);
    const loads = failoverLoads(volumeView(tx), planned);
    return found.ok
      ? found.value.filter(({ id }) => loads.get(id) + 1 < loads.get(present.id))
      : [];
  });
  if (emptier.length === 0) return;
  const { usedBytes } = await measurePool(call, planned);
  if (usedBytes > MAX_SPREAD_BYTES) return;
  const offers = [
    ...(await offersOf(call, [present], 0)),
    ...(await offersOf(call, emptier, usedBytes)),
  ];
  const [best] = call.store.view((tx) => rankOffers(volumeView(tx), planned, offers));
  if (best && best.node !== present)
    await appoint(
      call,
      await requireCurrentHome(call, planned),
      new Set([best]),
      usedBytes,
      () => undefined,
    );
}

/** Replaces the copy by a new one on the same node. */
export async function renewCopy(
  call: TurnCall,
  planned: StandbyGroup,
  onBytes?: (count: number) => void,
): Promise<void> {
  const group = await requireCurrentHome(call, planned);
  const { usedBytes } = await measurePool(call, group);
  const offers = new Set([{ node: standbyOf(call, group).node, leftBytes: 0 }]);
  await appoint(call, group, offers, usedBytes, () => undefined, onBytes);
}

async function offersOf(
  call: CommandCall,
  nodes: readonly Node[],
  bytes: number,
): Promise<Set<Offer>> {
  const ask = async (node: Node): Promise<Offer> => {
    const replies = await unlessStalled(call, node, SPACE_MS, (signal) =>
      call.relay.call(node, { action: "space" }, signal),
    ).catch(ignoreOperational);
    return { node, leftBytes: (replies?.[0]?.freeBytes ?? 0) - bytes };
  };
  const offers = await Promise.all(nodes.map(ask));
  call.signal.throwIfAborted();
  return new Set(offers);
}

/**
 * Takes the best offer out of `offers`. Writes the record first, so that the pool is deleted after any failure,
 * and so that the choice for the next group counts it.
 */
export async function appoint(
  call: TurnCall,
  group: StandbyGroup,
  offers: Set<Offer>,
  bytes: number,
  onStandbyFault: (error: unknown) => void,
  onBytes: (count: number) => void = () => undefined,
): Promise<void> {
  const id = newId(call.entropy);
  const former = group.record;
  const draftOn = (node: Node): Standby =>
    observed(reserved(vacated({ id, mode: group.mode ?? "" }), node.id), {
      homeCheck: former?.homeCheck,
      // A difference starts only one fresh copy on a node.
      contentCheck: node.id === former?.nodeId ? former.contentCheck : undefined,
    });
  call.pending.add(id);
  try {
    const offer = await call.update((tx) => {
      const best = must(rankOffers(volumeView(tx), group, [...offers])[0], "an offer is left");
      STANDBYS.put(tx, id, draftOn(best.node));
      return best;
    });
    offers.delete(offer);
    const { node } = offer;
    const record = draftOn(node);
    await call.besideRounds(() =>
      unlessStalled(call, node, RESERVE_MS, (signal) =>
        call.relay.call(node, poolOrder("pool-reserve", { id, bytes }), signal),
      ).catch((error: unknown) => {
        onStandbyFault(error);
        throw error;
      }),
    );
    const hasCopy = call.store.view((tx) => {
      const present = sameGroup(tx, group).record;
      return !!present?.names.length && !!tx.nodes.get(present.nodeId);
    });
    // With "history", the standby serves only for a move.
    if (hasCopy || group.mode === "history") {
      await fillSuccessor(call, group, { record, node }, bytes, { onStandbyFault, onBytes });
      await keepCommonPoint(call, group.names[0] ?? "");
    } else {
      await call.update((tx) => linkRecord(tx, sameGroup(tx, group), record));
    }
    call.log.info("chose a standby", { volume: group.names.join(", "), nodeId: node.id });
  } finally {
    call.pending.delete(id);
  }
}
