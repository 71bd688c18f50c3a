import { deepEqual } from "../../../base/object/deep-equal.ts";
import { recordedIdentity } from "../../../manager/volumes/core/identity.ts";
import { VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import { isUp } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { describePool } from "./compare.ts";
import {
  homeNodeOf,
  homePool,
  poolOrder,
  spaceWarningOf,
  standbyOf,
  type StandbyCall,
} from "./standby-call.ts";
import type { RoundOptions } from "./transfer.ts";
import { recordRound } from "./round.ts";

/**
 * Records that the standby is still current, if the home has not changed since the recorded snapshot and
 * the standby still has that. Neither pool is written. Returns false if a round is needed.
 */
export async function confirmCopy(
  call: StandbyCall,
  group: StandbyGroup,
  { stallMs, onStandbyFault }: RoundOptions,
): Promise<boolean> {
  const home = homeNodeOf(call, group);
  const { record, node } = standbyOf(call, group);
  const { id, snapshot, names } = record;
  const pooled = group.names.filter((name) => !group.strays.includes(name));
  // A home that shuts down waits for a snapshot.
  if (!isUp(home) || !deepEqual(names, pooled) || record.conflict !== "") return false;
  if (![home, node].every((each) => hasFeature(each, FEATURES.leanPools))) return false;
  if (!call.matching.delete(id)) return false;
  const copy = await describePool(call, node, record.poolId, stallMs).catch((error: unknown) => {
    onStandbyFault?.(error);
    throw error;
  });
  // A pool with a lineage has been promoted.
  if (copy?.snapshot !== snapshot || copy.history.length > 0) return false;
  const start = call.coverage.beginRound();
  const copiedMs = Math.floor(call.clock.wallMs());
  const identities = call.store.view((tx) =>
    names.map((name) => recordedIdentity(VOLUME_HOMES.get(tx, name))),
  );
  const pool = { ...homePool(group), base: snapshot, identities };
  const order = poolOrder("pool-confirm", pool, names);
  const facts = (await call.relay.call(home, order, call.signal))[0]?.pool;
  if (facts?.snapshot !== snapshot) return false;
  const spaceWarning = spaceWarningOf(facts, copy, node);
  const { mountId } = facts;
  const round = { snapshot, names, spaceWarning, mountId, isWhole: false, hasLastWrites: false };
  await recordRound(call, { ...group, record }, round, start, copiedMs);
  return true;
}
