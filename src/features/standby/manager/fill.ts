// A standby is replaced by a new pool, on another node or the same one. That gets all data from a pinned
// snapshot, and then catches up by differences. Until it has, the present standby gets its rounds.

import { OperationalError } from "../../../base/errors.ts";
import { notFound } from "../../../manager/validation/refuse.ts";
import { STANDBYS } from "../../../manager/volumes/volume-records.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { withoutConflict } from "./compare.ts";
import { ROUND_MS } from "./pacing.ts";
import { linkRecord, sameGroup } from "./records.ts";
import { recordCopy } from "./round.ts";
import { homeNodeOf, type Fill, type StandbyTarget, type TurnCall } from "./standby-call.ts";
import { pinSnapshot, sendPinned, transfer, type RoundOptions, type Transfer } from "./transfer.ts";

/** Writes that are almost as fast as the copy must not keep it from ending. */
const MAX_PASSES = 4;

/** Sends all data to the target's empty pool, which then replaces the group's standby. */
export async function fillSuccessor(
  call: TurnCall,
  planned: StandbyGroup,
  target: StandbyTarget,
  totalBytes: number,
  terms: Pick<RoundOptions, "onBytes" | "onStandbyFault">,
): Promise<void> {
  const hostname = displayName(target.node);
  const fill: Fill = {
    pinned: [],
    progress: { step: "replacing", hostname, bytes: 0, totalBytes },
  };
  const onBytes = (count: number): void => {
    fill.progress.bytes += count;
    terms.onBytes?.(count);
  };
  const options = { ...terms, onBytes };
  call.fills.set(planned.poolId, fill);
  try {
    // A home of an earlier release sends one stream at a time.
    const canPin = hasFeature(homeNodeOf(call, planned), FEATURES.fills);
    const filled = canPin ? await catchUp(call, planned, target, fill, options) : target;
    const group = samePool(call, planned);
    const copy = canPin
      ? await sendPinned(call, group, filled, await pinSnapshot(call, group, filled), options)
      : await transfer(call, group, target, { ...options, isWhole: true });
    checkArrived(target, copy);
    const { id } = target.record;
    await call.update((tx) => {
      recordCopy(tx, call, group, target.record, { ...copy, isWhole: true });
      linkRecord(tx, sameGroup(tx, group), STANDBYS.get(tx, id) ?? notFound("standby", id));
    });
  } finally {
    call.fills.delete(planned.poolId);
  }
}

/** Returns the target with the snapshot that it has now. What it lacks is usually no more than a round. */
async function catchUp(
  call: TurnCall,
  planned: StandbyGroup,
  empty: StandbyTarget,
  fill: Fill,
  options: RoundOptions,
): Promise<StandbyTarget> {
  let target = empty;
  for (let pass = 0, tookMs = Infinity; pass < MAX_PASSES && tookMs > ROUND_MS; pass++) {
    const group = samePool(call, planned);
    const pin = await pinSnapshot(call, group, target);
    const { snapshot } = pin;
    const before = target;
    const startMs = call.clock.monotonicMs();
    fill.pinned = [...fill.pinned, snapshot];
    await call.besideRounds(async () => {
      checkArrived(before, await sendPinned(call, group, before, pin, options));
      tookMs = call.clock.monotonicMs() - startMs;
    });
    fill.pinned = [snapshot];
    target = { ...target, record: { ...target.record, snapshot } };
  }
  return target;
}

/** Returns the group as the rounds have left it. */
function samePool(call: TurnCall, planned: StandbyGroup): StandbyGroup {
  const group = withoutConflict(call, planned);
  if (group.poolId === planned.poolId) return group;
  throw new OperationalError("aborted", "the pool has changed during the copy");
}

function checkArrived({ node }: StandbyTarget, { isLost }: Transfer): void {
  if (isLost) throw new OperationalError("dataLoss", `${displayName(node)} has lost its new pool`);
}
