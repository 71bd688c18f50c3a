import { OperationalError } from "../../../base/errors.ts";
import { recordedIdentity } from "../../../manager/volumes/core/identity.ts";
import { diverged } from "../../../manager/volumes/core/standby-state.ts";
import { VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import {
  type Point,
  type PoolFacts,
  type Standby,
  type VolumeChunk,
  type VolumeReply,
  makePoolOrder,
  type Node,
  type PoolOrder,
} from "../../../model/generated/types.ts";
import { isShutDown } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import type { OrderRequest } from "../../volumes/manager/order-relay.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { nextSnapshot } from "../core/snapshots.ts";
import { withoutConflict } from "./compare.ts";
import { changeRecord, observe } from "./records.ts";
import { flushMs, STALL_MS, unlessStalled, type Allow } from "./stall.ts";
import {
  homeNodeOf,
  homePool,
  noFacts,
  poolOrder,
  spaceWarningOf,
  type StandbyTarget,
  type StandbyCall,
} from "./standby-call.ts";
import { bytesOf, planLink, planRelay, type LinkPlan } from "../../volumes/manager/plan-link.ts";

/** A smaller round is not worth a TLS handshake. */
export const RELAYED_BYTES = 64 << 10;

export interface RoundOptions {
  /** Sends all data, to a successor. */
  readonly isWhole?: boolean;
  /** The services have stopped. */
  readonly isFinal?: boolean;
  /** A promotion follows, so a standby that rejects the round is kept. */
  readonly isLast?: boolean;
  /** Sends the recorded snapshot again under a new name, without the writes since. */
  readonly isRepeat?: boolean;
  /** Sends this point of the home. No round may have begun since it was taken. */
  readonly point?: Point;
  /** Time for which the standby may make no progress. */
  readonly stallMs?: number;
  readonly onBytes?: (count: number) => void;
  /** Called if the round fails through no fault of the home. */
  readonly onStandbyFault?: (error: unknown) => void;
}

export interface Transfer extends Pick<
  Standby,
  "snapshot" | "names" | "spaceWarning" | "hasLastWrites"
> {
  /** The node no longer has the pool, or the base of the difference. */
  readonly isLost: boolean;
  readonly isWhole: boolean;
  readonly mountId: string;
  readonly bytes: number;
}

/** A snapshot that the home has taken for the target. */
export interface Pin extends Pick<Standby, "snapshot" | "names"> {
  readonly facts: PoolFacts;
}

interface Stream extends Pin {
  readonly links: LinkPlan;
  readonly replies: AsyncIterable<VolumeReply>;
}

/** Has the home take a snapshot, and send it to the target. */
export async function transfer(
  call: StandbyCall,
  group: StandbyGroup,
  target: StandbyTarget,
  options: RoundOptions,
): Promise<Transfer> {
  // A home of release 0.4 shows that it still has the base only by offering a difference.
  if (options.isWhole === true && !hasFeature(homeNodeOf(call, group), FEATURES.copyMarks))
    await withSnapshot(call, group, target, {}, () => Promise.resolve());
  return withSnapshot(call, group, target, options, (stream) =>
    relay(call, target, stream, options),
  );
}

/** Has the home take a snapshot for a successor. The next round deletes it, unless the group's `Fill` names it. */
export async function pinSnapshot(
  call: StandbyCall,
  group: StandbyGroup,
  { record }: StandbyTarget,
): Promise<Pin> {
  const home = homeNodeOf(call, group);
  const { names, pool } = snapshotOrder(call, group, record, {});
  const [reply] = await call.relay.call(home, poolOrder("pool-pin", pool, names), call.signal);
  const facts = { ...(reply?.pool ?? noFacts(home)), isWhole: record.snapshot === "" };
  return { snapshot: pool.snapshot, names, facts };
}

/** Sends the pin's difference from the target's snapshot. That may run beside a round. */
export function sendPinned(
  call: CommandCall,
  group: StandbyGroup,
  target: StandbyTarget,
  pin: Pin,
  options: RoundOptions,
): Promise<Transfer> {
  const home = homeNodeOf(call, group);
  const links = planLink(call, home, target.node, RELAYED_BYTES);
  const pool = { id: group.poolId, snapshot: pin.snapshot, base: target.record.snapshot };
  return withReplies(
    call,
    home,
    { ...poolOrder("pool-fill", pool, pin.names), ...links.source },
    (replies) => relay(call, target, { ...pin, links, replies }, options),
  );
}

function snapshotOrder(
  call: StandbyCall,
  group: StandbyGroup,
  record: Standby,
  { isWhole = false, isFinal = false, isRepeat = false, point }: RoundOptions,
): { readonly names: readonly string[]; readonly pool: PoolOrder } {
  const names = isRepeat
    ? record.names
    : group.names.filter((name) => !group.strays.includes(name));
  const snapshot = nextSnapshot(
    record.snapshot,
    isRepeat ? record.copiedMs : (point?.takenMs ?? call.clock.wallMs()),
  );
  const identities = call.store.view((tx) =>
    names.map((name) => recordedIdentity(VOLUME_HOMES.get(tx, name))),
  );
  // The home keeps its base, so that the present standby can continue if a successor fails.
  const base = group.record?.snapshot ?? "";
  // The home is about to become a standby, on which a pin could pass for a later round.
  const isLeaving = isFinal || isShutDown(homeNodeOf(call, group));
  const pinned = isLeaving ? [] : (call.fills.get(group.poolId)?.pinned ?? []);
  const terms = { isWhole, isFinal, isRepeat, identities, point, pinned };
  return { names, pool: makePoolOrder({ snapshot, base, ...homePool(group), ...terms }) };
}

function withSnapshot<T>(
  call: StandbyCall,
  group: StandbyGroup,
  { record, node }: StandbyTarget,
  options: RoundOptions,
  use: (stream: Stream) => Promise<T>,
): Promise<T> {
  const home = homeNodeOf(call, group);
  const { names, pool } = snapshotOrder(call, group, record, options);
  // A failing home has no time to try a link.
  const links =
    options.isLast === true ? planRelay(node) : planLink(call, home, node, RELAYED_BYTES);
  const order = { ...poolOrder("pool-send", pool, names), ...links.source };
  return withReplies(call, home, order, async (replies) => {
    const first = await replies.next();
    const facts = (first.done === true ? undefined : first.value.pool) ?? noFacts(home);
    if (
      facts.isWhole &&
      !pool.isWhole &&
      pool.base !== "" &&
      !hasFeature(home, FEATURES.copyMarks)
    ) {
      // It has gone back in time, or has deleted its snapshots for lack of space.
      await call.update((tx) => changeRecord(tx, group.record, diverged));
      withoutConflict(call, group);
    }
    if (facts.hasNewErrors && group.record?.homeCheck?.damage === "")
      await call.update((tx) => observe(tx, group.record, { homeCheck: undefined }));
    return use({ snapshot: pool.snapshot, names, facts, links, replies });
  });
}

async function withReplies<T>(
  call: CommandCall,
  home: Node,
  order: OrderRequest,
  use: (replies: AsyncGenerator<VolumeReply>) => Promise<T>,
): Promise<T> {
  const { controller, release } = childController(call.signal);
  const replies = call.relay.stream(home, order, controller.signal);
  try {
    return await use(replies);
  } finally {
    controller.abort(new OperationalError("cancelled", "The command has ended"));
    release();
    await replies.return(undefined);
  }
}

async function relay(
  call: CommandCall,
  { record, node }: StandbyTarget,
  { snapshot, names, facts, links, replies }: Stream,
  { stallMs = STALL_MS, onBytes, onStandbyFault }: RoundOptions,
): Promise<Transfer> {
  const { isWhole, history, usedBytes, hasLastWrites, mountId } = facts;
  let bytes = 0;
  let homeError: unknown;
  const limitMs = (): number => stallMs + flushMs(bytes);
  /** The wait for the home's next chunk does not count against the standby. */
  async function* chunks(allow: Allow): AsyncGenerator<VolumeChunk> {
    try {
      allow(undefined);
      for await (const { chunk } of replies) {
        if (!chunk) continue;
        bytes += bytesOf(chunk);
        onBytes?.(bytesOf(chunk));
        allow(limitMs());
        yield chunk;
        allow(undefined);
      }
    } catch (error) {
      homeError = error;
      throw error;
    } finally {
      allow(limitMs());
    }
  }
  const { poolId: id, snapshot: base } = record;
  const pool = { snapshot, base, id, isWhole, history, bytes: usedBytes };
  const order = poolOrder("pool-receive", pool);
  const [reply] = await unlessStalled(call, node, stallMs, (signal, allow) =>
    call.relay.call(node, { ...order, ...links.target }, signal, chunks(allow)),
  ).catch((error: unknown) => {
    if (error !== homeError) onStandbyFault?.(error);
    throw error;
  });
  const copy = reply?.pool ?? noFacts(node);
  const { isLost } = copy;
  const spaceWarning = spaceWarningOf(facts, copy, node);
  return { snapshot, names, spaceWarning, isLost, isWhole, hasLastWrites, mountId, bytes };
}
