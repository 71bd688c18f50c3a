import { OperationalError } from "../../../base/errors.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import { isLost } from "../../../manager/volumes/core/backup-advice.ts";
import {
  copied,
  failed,
  observed,
  vacated,
  withoutFailure,
} from "../../../manager/volumes/core/standby-state.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Standby } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { newId } from "../../../system/entropy.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { expectsFailover } from "../core/next-step.ts";
import { failureOutlastsRound } from "../core/record.ts";
import { takenMsOf } from "../core/snapshots.ts";
import { changeRecord, linkRecord, observe, sameGroup, recordMount } from "./records.ts";
import { standbyOf, type StandbyCall, type StandbyTarget } from "./standby-call.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { compareCopies, describePool, withoutConflict } from "./compare.ts";
import { transfer, type RoundOptions, type Transfer } from "./transfer.ts";
import { endWaivers } from "./end-waivers.ts";
import { afterWholeCopy } from "../core/content-check.ts";
import { type RoundStart } from "./coverage.ts";
import { isRewinding } from "../../../manager/volumes/core/rewinding.ts";
import { standbyRecordOf } from "../../../manager/volumes/core/standby.ts";
import { type VolumeView } from "../../../manager/volumes/core/volume-view.ts";

/** A slower round is recorded, because each reply of a site with `confirm` waits for one or two. */
const SLOW_ROUND_MS = 5_000;

/** Sends a snapshot to the standby, and records it once it is on that disk. Returns the bytes sent. */
export async function copyOnce(
  call: StandbyCall,
  planned: StandbyGroup,
  options: RoundOptions = {},
): Promise<number> {
  if (!call.matching.delete(planned.record?.id ?? "")) await compareFirst(call, planned, options);
  const group = withoutConflict(call, planned);
  const target = standbyOf(call, group);
  const isPresent = !options.point && options.isRepeat !== true;
  const start = isPresent ? call.coverage.beginRound() : undefined;
  const copy = await transfer(call, group, target, options);
  if (copy.isLost && options.isLast === true) return 0;
  if (copy.isLost) {
    await keepOpenedCopy(call, group, target);
    return giveUpCopy(call, group, displayName(target.node));
  }
  await endWaivers(call, group, copy.names);
  await recordRound(call, { ...group, record: target.record }, copy, start);
  return copy.bytes;
}

/** Also releases the replies that the round covers. A round that has sent an earlier instant has no `start`. */
export async function recordRound(
  call: StandbyCall,
  group: StandbyGroup & { readonly record: Standby },
  copy: Omit<Transfer, "isLost" | "bytes">,
  start: RoundStart | undefined,
  copiedMs?: number,
): Promise<void> {
  const covered = await call.update((tx) => {
    recordCopy(tx, call, group, group.record, copy, copiedMs);
    recordMount(tx, call, group, copy.mountId);
    if (!start) return [];
    const roundMs = Math.ceil(call.clock.monotonicMs() - start.atMs);
    observe(tx, group.record, {
      slowRoundMs: roundMs > SLOW_ROUND_MS && !copy.isWhole ? roundMs : 0,
    });
    const names = group.names.filter((name) => hasPresentData(volumeView(tx), name, copy.snapshot));
    // A home that has sent its last writes takes no more.
    const ticket = copy.hasLastWrites ? Infinity : start.ticket;
    for (const name of names) call.coverage.protect(tx, name, ticket);
    return names;
  });
  call.matching.add(group.record.id);
  if (start) call.coverage.endRound(covered, start);
}

/** A rewind sends its result before it ends the generation. */
function hasPresentData(view: VolumeView, name: string, snapshot: string): boolean {
  const home = view.homes.get(name);
  const record = standbyRecordOf(view, name);
  return (
    !!home && !isRewinding(home) && record?.snapshot === snapshot && record.names.includes(name)
  );
}

/** Throws if a former leader has opened the copy for a failover. Its node may not have listed the volumes yet. */
async function keepOpenedCopy(
  call: CommandCall,
  group: StandbyGroup,
  { record, node }: StandbyTarget,
): Promise<void> {
  if (!call.store.view((tx) => expectsFailover(volumeView(tx), sameGroup(tx, group)))) return;
  // A pool with a lineage has been promoted.
  if ((await describePool(call, node, record.poolId))?.history.length)
    throw new OperationalError(
      "aborted",
      `${displayName(node)} has opened its copy for a failover`,
    );
}

async function compareFirst(
  call: CommandCall,
  planned: StandbyGroup,
  { stallMs, onStandbyFault }: RoundOptions,
): Promise<void> {
  const group = call.store.view((tx) => sameGroup(tx, planned));
  const { record, node } = standbyOf(call, group);
  const copy = await describePool(call, node, record.poolId, stallMs).catch((error: unknown) => {
    onStandbyFault?.(error);
    throw error;
  });
  await compareCopies(call, group, copy);
  // A round for a missing pool would fail, and its snapshot would hide a gap in the home's lineage.
  const isMissing = copy?.isLost === true && record.snapshot !== "";
  if (withoutConflict(call, group).record?.nodeId === "" || isMissing)
    await giveUpCopy(call, group, displayName(node));
}

export function recordCopy(
  tx: WriteTx,
  { clock }: CommandCall,
  group: StandbyGroup,
  target: Standby,
  {
    snapshot,
    names: sent,
    spaceWarning,
    isWhole,
    hasLastWrites,
  }: Omit<Transfer, "isLost" | "bytes">,
  copiedMs = takenMsOf(snapshot),
): void {
  const names = unchanged(tx, group, sent);
  const staysExact = hasFeature(tx.nodes.get(group.homeId), FEATURES.exactCopies);
  const seenMs = Math.floor(clock.wallMs());
  changeRecord(tx, target, (record) => {
    const isExact = staysExact && (isWhole || record.isExact);
    const contentCheck = isWhole ? afterWholeCopy(record.contentCheck) : record.contentCheck;
    const next = observed(
      copied(record, { snapshot, names, copiedMs, seenMs, isExact, hasLastWrites }),
      {
        spaceWarning,
        contentCheck,
      },
    );
    return failureOutlastsRound(group, next) ? next : withoutFailure(next);
  });
}

/** Leaves the group without a standby, so that a new one is chosen. Always throws. */
export async function giveUpCopy(
  call: CommandCall,
  group: StandbyGroup,
  host: string,
): Promise<never> {
  const error = `${host} no longer has the copy of ${group.names.join(", ")}`;
  const empty = failed(vacated({ id: newId(call.entropy), mode: group.mode ?? "" }), "copy", error);
  await call.update((tx) => {
    linkRecord(tx, sameGroup(tx, group), empty);
    // Without a record, the pool stays as a surviving copy. It may have an earlier snapshot, which is then
    // the newest data within reach. Release 0.4 also reports a copy that is newer than its record as lost.
    const { id = "", nodeId = "" } = group.record ?? {};
    const isReplaceable =
      isUp(tx.nodes.get(group.homeId)) &&
      !group.record?.conflict &&
      !group.names.some((name) => isLost(volumeView(tx), name));
    if (!isReplaceable || !hasFeature(tx.nodes.get(nodeId), FEATURES.copyMarks))
      STANDBYS.remove(tx, id);
  });
  throw new OperationalError("dataLoss", error);
}

/** Omits the volumes whose data a restore or an import has replaced during the round. */
function unchanged(tx: WriteTx, before: StandbyGroup, names: readonly string[]): readonly string[] {
  const group = sameGroup(tx, before);
  if (group.poolId !== before.poolId || group.record?.snapshot !== before.record?.snapshot)
    throw new OperationalError("aborted", "the pool has changed during the copy");
  const isSame = (name: string): boolean =>
    ["", group.identities.get(name)].includes(before.identities.get(name) ?? "");
  return names.filter(
    (name) => group.names.includes(name) && !group.strays.includes(name) && isSame(name),
  );
}
