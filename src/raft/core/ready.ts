import type { ReadState } from "./reads.ts";
import {
  payloadBytes,
  type Entry,
  type EntryId,
  type HardState,
  type LogIndex,
  type Message,
  type Outgoing,
  type Snapshot,
  type Term,
} from "./messages.ts";
import type { RoleBehaviour, RoleContext } from "./role-context.ts";
import { Leader } from "./roles/leader.ts";

/**
 * Data to persist, in the order returned by `ready`. Once it is durable, restore the state machine
 * from `snapshot` (if present), call `written`, and send `promises`.
 */
export interface Write {
  readonly hardState: HardState | undefined;
  /** These replace all stored entries from the first entry's index onwards. */
  readonly entries: readonly Entry[];
  /** Replaces everything stored; entries of the same write come after it. */
  readonly snapshot: Snapshot | undefined;
  /** False if a crash may safely lose the write, such as a commit index update. */
  readonly mustSync: boolean;
  /** Messages to send once this write and all earlier ones are durable. */
  readonly promises: readonly Message[];
  /** Internal: this member's votes for itself, which count only once they are durable. */
  readonly ownVotes: readonly Message[];
  /** Internal: the term and last entry at the time the write was created. */
  readonly term: Term;
  readonly last: EntryId;
}

/** Work for the driver that has accumulated since the previous `ready` call. */
export interface Ready {
  /** May be sent immediately, in parallel with `write`. */
  readonly messages: readonly Outgoing[];
  readonly write: Write | undefined;
  /** Apply these in order, then call `applied`. */
  readonly committed: readonly Entry[];
  /** Results of `readIndex`. Each read may proceed once its index is applied. */
  readonly reads: readonly ReadState[];
}

/** Builds each `Ready`, and updates the core when the driver reports the work as done. */
export class ReadyTracker {
  readonly #ctx: RoleContext;
  readonly #currentRole: () => RoleBehaviour;
  /** Hard state as of the latest write, which may still be in progress. */
  #lastHardState: HardState;

  constructor(ctx: RoleContext, currentRole: () => RoleBehaviour) {
    this.#ctx = ctx;
    this.#currentRole = currentRole;
    this.#lastHardState = this.#hardState();
  }

  get hasReady(): boolean {
    const role = this.#currentRole();
    const { messages, messagesAfterWrite, reads, log } = this.#ctx;
    return (
      (role instanceof Leader && (role.replicator.hasDue || role.hasDueReads)) ||
      messages.length > 0 ||
      reads.length > 0 ||
      messagesAfterWrite.length > 0 ||
      log.hasNextUnstable ||
      log.hasCommitted ||
      !sameHardState(this.#hardState(), this.#lastHardState)
    );
  }

  next(): Ready {
    const role = this.#currentRole();
    if (role instanceof Leader) {
      role.flush();
      role.flushReads();
    }
    const ctx = this.#ctx;
    const { messages, reads } = ctx;
    ctx.messages = [];
    ctx.reads = [];
    return {
      reads,
      messages,
      write: this.#takeWrite(),
      committed: ctx.log.nextCommitted(ctx.options.maxApplyBytes),
    };
  }

  written(write: Write): void {
    const role = this.#currentRole();
    const { log } = this.#ctx;
    if (write.snapshot) log.restored(write.snapshot);
    // Ignore writes from earlier terms: their entries may have been overwritten by a pending write
    // and then appended again. The next write covers them. Source: etcd raft, rawnode.go (ABA).
    if (write.term === this.#ctx.term) {
      log.stableTo(write.last);
      if (role instanceof Leader) role.onStable();
    }
    for (const vote of write.ownVotes) if (this.#isCurrent(vote)) this.#currentRole().step(vote);
  }

  applied(index: LogIndex, entries: readonly Entry[]): void {
    const role = this.#currentRole();
    this.#ctx.log.appliedTo(index);
    if (role instanceof Leader) role.onApplied(payloadBytes(entries));
  }

  #hardState(): HardState {
    const { term, vote, log } = this.#ctx;
    return { term, vote, commitIndex: log.commitIndex };
  }

  #takeWrite(): Write | undefined {
    const ctx = this.#ctx;
    const { entries, snapshot } = ctx.log.nextUnstable();
    const hardState = this.#hardState();
    const previous = this.#lastHardState;
    const changed = !sameHardState(hardState, previous);
    const afterWrite = ctx.messagesAfterWrite;
    if (!changed && entries.length === 0 && !snapshot && afterWrite.length === 0) return undefined;
    ctx.messagesAfterWrite = [];
    this.#lastHardState = hardState;
    const termOrVoteChanged = hardState.term !== previous.term || hardState.vote !== previous.vote;
    return {
      hardState: changed ? hardState : undefined,
      entries,
      snapshot,
      // Also sync the commit of a membership change. Otherwise, after a crash, this member could
      // wait indefinitely for a removed member's vote.
      mustSync:
        entries.length > 0 ||
        snapshot !== undefined ||
        termOrVoteChanged ||
        ctx.log.hasMembershipChangeAfter(previous.commitIndex),
      promises: afterWrite.filter(({ to }) => to !== ctx.id),
      ownVotes: afterWrite.filter(({ to }) => to === ctx.id),
      term: ctx.term,
      last: ctx.log.last,
    };
  }

  #isCurrent(vote: Message): boolean {
    // A pre-vote carries the next term.
    return vote.term === this.#ctx.term + (vote.type === "preVoteResponse" ? 1 : 0);
  }
}

function sameHardState(a: HardState, b: HardState): boolean {
  return a.term === b.term && a.vote === b.vote && a.commitIndex === b.commitIndex;
}
