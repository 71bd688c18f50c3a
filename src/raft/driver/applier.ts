import { assert } from "../../base/assert.ts";
import type { Context } from "../../system/context.ts";
import { decodeMembershipChange, type EncodedChange } from "../wire/membership-codec.ts";
import type { Compaction } from "../disk/compaction.ts";
import {
  NO_ENTRY,
  type Entry,
  type LogIndex,
  type RaftId,
  type SnapshotMeta,
} from "../core/messages.ts";
import { membersOf } from "../core/membership.ts";
import type { Raft } from "../core/raft.ts";
import type { LocalSnapshot } from "../disk/disk-queue.ts";
import type { LogStore } from "../disk/log-store.ts";
import type { MemberRegistry } from "./member-registry.ts";
import { memberFromWire } from "../wire/member-wire.ts";
import type { Peers } from "../peers/peers.ts";
import type { Proposals } from "./proposals.ts";
import type { SnapshotTraffic } from "./snapshot-traffic.ts";
import type { Membership, StateMachine } from "../state-machine.ts";

export interface ApplierDeps extends Pick<Context, "clock" | "log"> {
  readonly raft: Raft;
  readonly stateMachine: StateMachine;
  readonly store: LogStore;
  readonly registry: MemberRegistry;
  readonly proposals: Proposals;
  readonly compaction: Compaction;
  readonly snapshots: SnapshotTraffic;
  readonly peers: Peers;
  /** Schedules a driver turn. */
  readonly wake: () => void;
}

/** Restores the state machine from the stored snapshot, if any, and returns its membership. */
export async function restoreSnapshot(
  store: LogStore,
  stateMachine: StateMachine,
): Promise<Membership | undefined> {
  const stored = store.openSnapshot();
  if (!stored) return undefined;
  try {
    return await stateMachine.restore(stored.meta.index, stored.reader);
  } finally {
    await stored.reader.close();
  }
}

/** Drives the state machine: applies committed entries, and creates and restores snapshots. */
export class Applier {
  readonly #deps: ApplierDeps;
  #snapshotWanted = false;
  #snapshotting = false;
  #snapshotStartMs = 0;
  #restored: Membership | undefined;

  constructor(deps: ApplierDeps) {
    this.#deps = deps;
  }

  applyAll(entries: readonly Entry[]): void {
    const { raft, compaction } = this.#deps;
    for (const entry of entries) this.#apply(entry);
    const last = entries.at(-1);
    if (!last) return;
    raft.applied(last.index, entries);
    compaction.applied(entries);
  }

  /** Restores the state machine from a leader's durable snapshot. Applying is paused until then. */
  async restore({ index }: SnapshotMeta): Promise<void> {
    const { store, stateMachine, log } = this.#deps;
    this.#restored = await restoreSnapshot(store, stateMachine);
    assert(this.#restored, "The stored snapshot is missing");
    log.info("state restored from a snapshot", { index });
  }

  /** Switches to the membership of the snapshot that was just restored, if any. */
  finishRestore(): void {
    const { registry, peers } = this.#deps;
    const restored = this.#restored;
    this.#restored = undefined;
    if (!restored) return;
    registry.restore(restored);
    peers.setMembers(registry.members.values());
  }

  /** Makes `snapshotIfDue` ignore the compaction thresholds once. */
  requestSnapshot(): void {
    this.#snapshotWanted = true;
  }

  snapshotIfDue(signal: AbortSignal): void {
    const { compaction, stateMachine, registry, snapshots, raft } = this.#deps;
    const { appliedIndex: index } = raft.view();
    const newest = raft.log.snapshot?.index ?? 0;
    if (!compaction.isDue(newest, index) && !(this.#snapshotWanted && index > newest)) return;
    if (raft.restoring || this.#snapshotting) return;
    this.#snapshotWanted = false;
    const term = raft.log.termAt(index);
    assert(term !== undefined, "The last applied entry is missing");
    const compactIndex = Math.max(raft.log.firstIndex - 1, compaction.dropUpTo(index));
    const compactTerm = raft.log.termAt(compactIndex);
    const compactTo =
      compactTerm === undefined ? NO_ENTRY : { term: compactTerm, index: compactIndex };
    const chunks = stateMachine.snapshot(registry.membership());
    this.#snapshotting = true;
    this.#snapshotStartMs = this.#deps.clock.monotonicMs();
    compaction.snapshotStarted();
    const meta = { term, index, conf: raft.conf };
    snapshots.create(meta, chunks, compactTo, signal);
  }

  onCompacted({ snapshot, compactTo }: LocalSnapshot, isNewest: boolean): void {
    const { raft, compaction, clock, log } = this.#deps;
    this.#snapshotting = false;
    if (!isNewest) return;
    const { term, index, conf, stored } = snapshot;
    raft.compact({ term, index, conf }, compactTo.index);
    compaction.snapshotStored(stored?.bytes ?? 0);
    const durationMs = Math.round(clock.monotonicMs() - this.#snapshotStartMs);
    log.info("log compacted", { index, bytes: stored?.bytes, durationMs });
  }

  #apply(entry: Entry): void {
    const { proposals, stateMachine } = this.#deps;
    const request = proposals.take(entry);
    if (entry.type === "normal") {
      // Skip a new leader's no-op entry.
      if (entry.data.length > 0) stateMachine.apply(entry.index, entry.data, request?.local);
    } else {
      this.#applyChange(entry.index, { type: entry.type, data: entry.data });
    }
    request?.resolve(entry.index);
  }

  #applyChange(index: LogIndex, encoded: EncodedChange): void {
    const { raft, registry, peers, wake, log } = this.#deps;
    const { change, members } = decodeMembershipChange(encoded);
    if (!raft.applyMembershipChange(index, change)) return;
    const memberIds = new Set(membersOf(raft.view().configuration));
    const isMember = (raftId: RaftId): boolean => memberIds.has(raftId);
    registry.apply(change, members.map(memberFromWire), isMember);
    peers.setMembers(registry.members.values());
    wake(); // The next change may have waited for this one.
    log.info("membership changed", {
      index,
      peer: "kind" in change ? String(change.raftId) : undefined,
      reason: "kind" in change ? change.kind : change.transition,
      address: members[0]?.addr,
    });
  }
}
