import type { ReadState } from "./reads.ts";
import type { Entry, EntryId, HardState, Message, Outgoing, Snapshot, Term } from "./messages.ts";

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
  /** Votes and acknowledgements to send once this write and all earlier ones are durable. */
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
