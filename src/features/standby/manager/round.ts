import { OperationalError } from "../../../base/errors.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import { notFound } from "../../../manager/validation/refuse.ts";
import { recordedIdentity } from "../../../manager/volumes/core/identity.ts";
import { STANDBYS, VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import { makeStandby, type Standby, type VolumeChunk } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { childController } from "../../../system/async/deadline.ts";
import { newId } from "../../../system/entropy.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { nextSnapshot, takenMsOf } from "../core/snapshots.ts";
import { changeRecord, linkRecord, sameGroup } from "./records.ts";
import { homeNodeOf, noFacts, poolOrder, standbyOf, type StandbyTarget } from "./standby-call.ts";

export interface RoundOptions {
  /** Sends all data, for a standby that cannot apply a difference. */
  readonly isWhole?: boolean;
  /** The services have stopped. */
  readonly isFinal?: boolean;
  readonly onBytes?: (count: number) => void;
  /** Called if the round fails through no fault of the home. */
  readonly onStandbyFault?: (error: unknown) => void;
}

interface Copy extends Pick<Standby, "snapshot" | "names" | "spaceWarning"> {
  /** The node no longer has the pool, or the base of the difference. */
  readonly isLost: boolean;
  readonly bytes: number;
}

/** Sends a snapshot to the standby, and records it once it is on that disk. Returns the bytes sent. */
export async function copyOnce(
  call: CommandCall,
  planned: StandbyGroup,
  options: RoundOptions = {},
): Promise<number> {
  const group = call.store.view((tx) => sameGroup(tx, planned));
  const target = standbyOf(call, group);
  const copy = await transfer(call, group, target, options);
  if (copy.isLost) return giveUpCopy(call, group, displayName(target.node));
  await call.update((tx) => recordCopy(tx, call, group, target.record.id, copy));
  return copy.bytes;
}

/** Sends all data to another node, which then replaces the group's standby. */
export async function copyToSuccessor(
  call: CommandCall,
  group: StandbyGroup,
  target: StandbyTarget,
  options: RoundOptions,
): Promise<void> {
  const { id } = target.record;
  const copy = await transfer(call, group, target, { ...options, isWhole: true });
  if (copy.isLost)
    throw new OperationalError("dataLoss", `${displayName(target.node)} has lost its new pool`);
  await call.update((tx) => {
    recordCopy(tx, call, group, id, copy);
    linkRecord(tx, sameGroup(tx, group), STANDBYS.get(tx, id) ?? notFound("standby", id));
  });
}

function recordCopy(
  tx: WriteTx,
  { clock }: CommandCall,
  group: StandbyGroup,
  id: string,
  { snapshot, names, spaceWarning }: Copy,
): void {
  changeRecord(tx, id, {
    snapshot,
    names: unchanged(tx, group, names),
    copiedMs: takenMsOf(snapshot),
    seenMs: Math.floor(clock.wallMs()),
    spaceWarning,
    // The error may say why a volume cannot enter or leave the pool.
    ...(group.strays.length === 0 && group.mode !== undefined && { error: "" }),
  });
}

/** Leaves the group without a standby, so that a new one is chosen. Always throws. */
export async function giveUpCopy(
  call: CommandCall,
  group: StandbyGroup,
  host: string,
): Promise<never> {
  const error = `${host} no longer has the copy of ${group.names.join(", ")}`;
  const empty = makeStandby({ id: newId(call.entropy), mode: group.mode ?? "", error });
  await call.update((tx) => linkRecord(tx, sameGroup(tx, group), empty));
  throw new OperationalError("dataLoss", error);
}

/** Omits the volumes whose data a restore or an import has replaced during the round. */
function unchanged(tx: WriteTx, before: StandbyGroup, names: readonly string[]): readonly string[] {
  const group = sameGroup(tx, before);
  if (group.poolId !== before.poolId || group.record?.snapshot !== before.record?.snapshot)
    throw new OperationalError("aborted", "the pool has changed during the copy");
  return names.filter((name) => group.names.includes(name) && !group.strays.includes(name));
}

async function transfer(
  call: CommandCall,
  group: StandbyGroup,
  { record, node }: StandbyTarget,
  { isWhole = false, isFinal = false, onBytes, onStandbyFault }: RoundOptions,
): Promise<Copy> {
  const home = homeNodeOf(call, group);
  const names = group.names.filter((name) => !group.strays.includes(name));
  const snapshot = nextSnapshot(record.snapshot, call.clock.wallMs());
  const identities = call.store.view((tx) =>
    names.map((name) => recordedIdentity(VOLUME_HOMES.get(tx, name))),
  );
  // The home keeps its base, so that the present standby can continue if a successor fails.
  const base = group.record?.snapshot ?? "";
  const { controller, release } = childController(call.signal);
  const send = poolOrder(
    "send",
    { snapshot, base, id: group.poolId, isWhole, isFinal, identities },
    names,
  );
  const replies = call.relay.stream(home, send, controller.signal);
  let bytes = 0;
  let homeError: unknown;
  async function* chunks(): AsyncGenerator<VolumeChunk> {
    try {
      for await (const { chunk } of replies) {
        if (!chunk) continue;
        bytes += chunk.data.length;
        onBytes?.(chunk.data.length);
        yield chunk;
      }
    } catch (error) {
      homeError = error;
      throw error;
    }
  }
  try {
    const first = await replies.next();
    const sent = (first.done === true ? undefined : first.value.pool) ?? noFacts(home);
    const receive = poolOrder("receive", {
      snapshot,
      base: record.snapshot,
      id: record.poolId,
      isWhole: sent.isWhole,
      bytes: sent.usedBytes,
    });
    const [reply] = await call.relay
      .call(node, receive, controller.signal, chunks())
      .catch((error: unknown) => {
        if (error !== homeError) onStandbyFault?.(error);
        throw error;
      });
    const { isLost } = reply?.pool ?? noFacts(node);
    return { snapshot, names, spaceWarning: sent.spaceWarning, isLost, bytes };
  } finally {
    controller.abort(new OperationalError("cancelled", "The command has ended"));
    release();
    await replies.return(undefined);
  }
}
