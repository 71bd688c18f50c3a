import { OperationalError } from "../../../base/errors.ts";
import { recordedIdentity } from "../../../manager/volumes/core/identity.ts";
import { diverged } from "../../../manager/volumes/core/standby-state.ts";
import { VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import type {
  Point,
  PoolFacts,
  Standby,
  VolumeChunk,
  VolumeReply,
} from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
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
} from "./standby-call.ts";
import { bytesOf, planLink, type LinkPlan } from "../../volumes/manager/plan-link.ts";

/** A smaller round is not worth a TLS handshake. */
export const RELAYED_BYTES = 64 << 10;

export interface RoundOptions {
  /** Sends all data, for a standby that cannot apply a difference. */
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

export interface Transfer extends Pick<Standby, "snapshot" | "names" | "spaceWarning"> {
  /** The node no longer has the pool, or the base of the difference. */
  readonly isLost: boolean;
  readonly isWhole: boolean;
  readonly bytes: number;
}

interface Stream extends Pick<Standby, "snapshot" | "names"> {
  readonly facts: PoolFacts;
  readonly links: LinkPlan;
  readonly replies: AsyncIterable<VolumeReply>;
}

/** Has the home take a snapshot, and send it to the target. */
export async function transfer(
  call: CommandCall,
  group: StandbyGroup,
  target: StandbyTarget,
  options: RoundOptions,
): Promise<Transfer> {
  // A home of release 0.4 shows that it still has the base only by offering a difference.
  if (options.isWhole === true && !hasFeature(homeNodeOf(call, group), FEATURES.copyMarks))
    await withStream(call, group, target, {}, () => Promise.resolve());
  return withStream(call, group, target, options, (stream) => relay(call, target, stream, options));
}

async function withStream<T>(
  call: CommandCall,
  group: StandbyGroup,
  { record, node }: StandbyTarget,
  { isWhole = false, isFinal = false, isRepeat = false, isLast = false, point }: RoundOptions,
  use: (stream: Stream) => Promise<T>,
): Promise<T> {
  const home = homeNodeOf(call, group);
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
  const { snapshot: base = "", homeCheck } = group.record ?? {};
  const { controller, release } = childController(call.signal);
  const pool = {
    snapshot,
    base,
    ...homePool(group),
    isWhole,
    isFinal,
    isRepeat,
    identities,
    point,
  };
  // A failing home has no time to try a link.
  const links = isLast ? {} : planLink(call, home, node, RELAYED_BYTES);
  const order = { ...poolOrder("send", pool, names), ...links.source };
  const replies = call.relay.stream(home, order, controller.signal);
  try {
    const first = await replies.next();
    const facts = (first.done === true ? undefined : first.value.pool) ?? noFacts(home);
    if (facts.isWhole && !isWhole && base !== "" && !hasFeature(home, FEATURES.copyMarks)) {
      // It has gone back in time, or has deleted its snapshots for lack of space.
      await call.update((tx) => changeRecord(tx, group.record, diverged));
      withoutConflict(call, group);
    }
    if (facts.hasNewErrors && homeCheck?.damage === "")
      await call.update((tx) => observe(tx, group.record, { homeCheck: undefined }));
    return await use({ snapshot, names, facts, links, replies });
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
  const { isWhole, history, usedBytes } = facts;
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
  const order = poolOrder("receive", { snapshot, base, id, isWhole, history, bytes: usedBytes });
  const [reply] = await unlessStalled(call, node, stallMs, (signal, allow) =>
    call.relay.call(node, { ...order, ...links.target }, signal, chunks(allow)),
  ).catch((error: unknown) => {
    if (error !== homeError) onStandbyFault?.(error);
    throw error;
  });
  const copy = reply?.pool ?? noFacts(node);
  const [{ isLost }, spaceWarning] = [copy, spaceWarningOf(facts, copy, node)];
  return { snapshot, names, spaceWarning, isLost, isWhole, bytes };
}
