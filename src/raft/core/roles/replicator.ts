import { assert, must } from "../../../base/assert.ts";
import { membersOf } from "../membership.ts";
import {
  entryBytes,
  type AppendResponse,
  type EntryId,
  type HeartbeatResponse,
  type LogIndex,
  type RaftId,
} from "../messages.ts";
import { Progress } from "../progress.ts";
import { FastestQuorum } from "./fastest-quorum.ts";
import type { RoleContext } from "../role-context.ts";

/** The leader is busy when more than `deferredEntries / BUSY_DIVISOR` entries are uncommitted. */
const BUSY_DIVISOR = 4;

/**
 * Replicates the log to followers during one term. Handlers only mark followers as due. `flush`
 * sends once per turn, so that all updates of a turn share one message.
 */
export class Replicator {
  readonly #ctx: RoleContext;
  readonly #progress = new Map<RaftId, Progress>();
  /** Followers to update on the next flush. "always" sends even an empty append. */
  readonly #due = new Map<RaftId, "always" | "ifNew">();
  /** Followers whose next append waits for `flushDeferred`. */
  readonly #deferred = new Set<RaftId>();
  readonly #fastestQuorum = new FastestQuorum();

  constructor(ctx: RoleContext) {
    this.#ctx = ctx;
    this.syncMembership({ recentlyActive: false });
  }

  get followers(): ReadonlyMap<RaftId, Progress> {
    return this.#progress;
  }

  /** Returns a member's last index known to be durable. */
  matchOf(member: RaftId): LogIndex {
    if (member === this.#ctx.id) return this.#ctx.log.stableIndex;
    return this.#progress.get(member)?.match ?? 0;
  }

  syncMembership(options: { readonly recentlyActive: boolean }): void {
    const { configuration, id, log } = this.#ctx;
    const members = new Set(membersOf(configuration));
    for (const known of [...this.#progress.keys()]) {
      if (members.has(known)) continue;
      this.#progress.delete(known);
      this.#due.delete(known);
      this.#deferred.delete(known);
    }
    for (const member of members) {
      if (member === id || this.#progress.has(member)) continue;
      const next = log.lastIndex + 1;
      this.#progress.set(member, new Progress(next, this.#ctx.options.inflight, options));
      this.#mark(member, "ifNew");
    }
  }

  /** Marks all followers as due after an append or a commit. */
  markAll(): void {
    for (const follower of this.#progress.keys()) this.#mark(follower, "ifNew");
  }

  /** Returns true if the follower's match index advanced. */
  onAppendResponse(response: AppendResponse): boolean {
    const progress = this.#progress.get(response.from);
    if (!progress) return false;
    progress.recentlyActive = true;
    if (response.hint) {
      this.#onRejection(response.from, progress, response.index, response.hint);
      return false;
    }
    const { log } = this.#ctx;
    assert(
      response.index <= log.lastIndex,
      `Member ${response.from} acknowledges entry ${response.index}, but the leader's last index is ${log.lastIndex}`,
    );
    const advanced = progress.acknowledge(response.index);
    const probed = progress.mode === "probe" && progress.match === response.index;
    if (!advanced && !probed) return false;
    if (progress.mode === "probe") {
      progress.becomeReplicate();
    } else if (progress.mode === "snapshot" && progress.match + 1 >= log.firstIndex) {
      // The follower no longer needs any compacted entry.
      progress.becomeReplicate();
    }
    this.#mark(response.from, "ifNew");
    return advanced;
  }

  onHeartbeatResponse(response: HeartbeatResponse): void {
    const progress = this.#progress.get(response.from);
    if (!progress) return;
    progress.recentlyActive = true;
    progress.unpause();
    if (progress.match < this.#ctx.log.lastIndex || progress.mode === "probe") {
      // Send even an empty append: the response reopens a window whose messages were all lost.
      this.#mark(response.from, "always");
    }
  }

  reportUnreachable(follower: RaftId): void {
    const progress = this.#progress.get(follower);
    // In-flight appends are probably lost, so stop pipelining.
    if (progress?.mode === "replicate") progress.becomeProbe();
    this.flushDeferred(); // The quorum may now depend on a deferred follower.
  }

  reportSnapshot(follower: RaftId, outcome: "sent" | "failed"): void {
    this.#progress.get(follower)?.snapshotDone(outcome);
  }

  sendSnapshot(follower: RaftId): void {
    const progress = this.#progress.get(follower);
    if (progress && progress.mode !== "snapshot") this.#orderSnapshot(follower, progress);
  }

  tick(): void {
    for (const progress of this.#progress.values()) {
      progress.tickSnapshot(this.#ctx.options.snapshotTimeoutTicks);
    }
  }

  /** Returns true if a majority has responded since the last check, and starts a new period. */
  checkQuorum(isQuorum: (isActive: (member: RaftId) => boolean) => boolean): boolean {
    const { id } = this.#ctx;
    const hasQuorum = isQuorum(
      (member) => member === id || this.#progress.get(member)?.recentlyActive === true,
    );
    this.resetRecentlyActive();
    return hasQuorum;
  }

  resetRecentlyActive(): void {
    for (const progress of this.#progress.values()) progress.recentlyActive = false;
  }

  sendHeartbeats(contextFor: (follower: RaftId, match: LogIndex) => Uint8Array): void {
    const { log } = this.#ctx;
    for (const [follower, progress] of this.#progress) {
      this.#ctx.replicate({
        type: "heartbeatRequest",
        ...this.#ctx.envelope(follower),
        commitIndex: Math.min(progress.match, log.commitIndex),
        context: contextFor(follower, progress.match),
      });
    }
  }

  get hasDue(): boolean {
    return this.#due.size > 0;
  }

  /** If true, call `flushDeferred` after a short delay. */
  get hasDeferred(): boolean {
    return this.#deferred.size > 0;
  }

  /** Marks deferred appends as due, for the follower `only` or for all followers. */
  flushDeferred(only?: RaftId): void {
    for (const follower of only === undefined ? [...this.#deferred] : [only]) {
      if (this.#deferred.delete(follower)) this.#mark(follower, "always");
    }
  }

  /** Sends pending appends, as far as each follower's window allows. */
  flush(options: { readonly mayHold: boolean }): void {
    if (this.#due.size === 0) return;
    if (options.mayHold) this.#deferSmallAppends();
    for (const [follower, sendMode] of this.#due) {
      const progress = must(this.#progress.get(follower), "Replicator: unknown follower");
      this.#deferred.delete(follower);
      const advancesCommit = progress.wouldLearnCommit(this.#ctx.log.commitIndex);
      let more = this.#send(follower, progress, {
        evenEmpty: sendMode === "always" || advancesCommit,
      });
      while (more) more = this.#send(follower, progress, { evenEmpty: false });
    }
    this.#due.clear();
  }

  /**
   * Defers commit-only appends, and small appends to followers outside the fastest quorum, to save
   * per-message overhead. A busy leader sends entries to all followers, because the earliest
   * response then determines latency.
   */
  #deferSmallAppends(): void {
    const { configuration, id, log } = this.#ctx;
    const { deferredEntries = 0 } = this.#ctx.options;
    if (deferredEntries === 0) return;
    const isBusy = log.lastIndex - log.commitIndex > deferredEntries / BUSY_DIVISOR;
    const quorum = this.#fastestQuorum.members(this.#progress, id, configuration);
    for (const [follower, sendMode] of this.#due) {
      const progress = must(this.#progress.get(follower), "Replicator: unknown follower");
      if (sendMode === "always" || progress.mode !== "replicate") continue;
      const count = log.lastIndex - progress.next + 1;
      if (count >= deferredEntries || (count > 0 && (isBusy || quorum.has(follower)))) continue;
      this.#deferred.add(follower);
      this.#due.delete(follower);
    }
  }

  #mark(follower: RaftId, sendMode: "always" | "ifNew"): void {
    if (this.#due.get(follower) !== "always") this.#due.set(follower, sendMode);
  }

  #onRejection(from: RaftId, progress: Progress, rejected: LogIndex, hint: EntryId): void {
    // Skip terms that cannot match the follower's log. This takes one probe per term instead of one
    // per entry.
    const next =
      hint.term > 0 ? this.#ctx.log.findConflictByTerm(hint.index, hint.term).index : hint.index;
    if (!progress.reject(rejected, next)) return;
    if (progress.mode === "replicate") progress.becomeProbe();
    this.#mark(from, "always");
  }

  /** Sends one append or orders a snapshot. Returns true if entries were sent. */
  #send(follower: RaftId, progress: Progress, options: { readonly evenEmpty: boolean }): boolean {
    if (progress.paused) return false;
    const { log } = this.#ctx;
    const index = progress.next - 1;
    const term = log.termAt(index);
    if (term === undefined) {
      this.#orderSnapshot(follower, progress);
      return false;
    }
    const { maxMessageBytes } = this.#ctx.options;
    const entries = progress.mayCarryEntries ? log.slice(progress.next, maxMessageBytes) : [];
    if (entries.length === 0 && !options.evenEmpty) return false;
    this.#ctx.replicate({
      type: "appendRequest",
      ...this.#ctx.envelope(follower),
      previous: { term, index },
      entries,
      commitIndex: log.commitIndex,
    });
    const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
    progress.onAppendSent(entries.length, bytes, log.commitIndex);
    return entries.length > 0;
  }

  #orderSnapshot(follower: RaftId, progress: Progress): void {
    // Snapshots are expensive, so do not send one to an unresponsive follower.
    if (!progress.recentlyActive) return;
    const snapshot = must(this.#ctx.log.snapshot, "Replicator: compacted without a snapshot");
    progress.becomeSnapshot(snapshot.index);
    this.#ctx.send({
      type: "snapshotOrder",
      ...this.#ctx.envelope(follower),
      snapshot,
    });
    this.#ctx.options.trace?.({ kind: "snapshotSent", to: follower, index: snapshot.index });
  }
}
