import { must } from "../../base/assert.ts";
import type { Configuration } from "./membership.ts";
import type { LogIndex, RaftId } from "./messages.ts";
import { jointIndex } from "./quorum.ts";

/** A request for a read index. `from` is undefined for a local read. */
export interface ReadRequest {
  /** Opaque value chosen by the caller. Safety does not depend on it. */
  readonly context: Uint8Array;
  readonly from: RaftId | undefined;
}

/** A confirmed read, which is linearizable once `index` is applied. */
export interface ReadState {
  readonly context: Uint8Array;
  readonly index: LogIndex;
}

interface WaitingRead extends ReadRequest {
  /** The first heartbeat round sent after the read arrived. */
  readonly round: number;
  readonly index: LogIndex;
}

const NO_CONTEXT = new Uint8Array(0);
const CONTEXT_BYTES = 8;

/**
 * Pending reads of one leader term. A read is confirmed when a majority acknowledges a heartbeat
 * round sent after its arrival, which proves that there was no newer leader. One round confirms all
 * earlier reads.
 *
 * The leader numbers the rounds. With caller-chosen contexts, a duplicated message could confirm a
 * later read. Source: Raft thesis §6.4, etcd-io/etcd#20418.
 */
export class LeaderReads {
  readonly #respond: (read: ReadRequest, index: LogIndex) => void;
  /** Reads that arrived before this term's first commit, when the commit index may be stale. */
  #deferred: ReadRequest[] = [];
  #waiting: WaitingRead[] = [];
  #round = 0;
  #roundDue = false;
  readonly #ackedRounds = new Map<RaftId, number>();

  constructor(respond: (read: ReadRequest, index: LogIndex) => void) {
    this.#respond = respond;
  }

  get count(): number {
    return this.#deferred.length + this.#waiting.length;
  }

  /** The number of the newest round. */
  get round(): number {
    return this.#round;
  }

  /** True if a read needs a round that has not been sent yet. */
  get roundDue(): boolean {
    return this.#roundDue;
  }

  deferUntilCommit(read: ReadRequest): void {
    this.#deferred.push(read);
  }

  add(read: ReadRequest, commitIndex: LogIndex): void {
    this.#waiting.push({ ...read, round: this.#round + 1, index: commitIndex });
    this.#roundDue = true;
  }

  /** Queues the reads that were waiting for this term's first commit. */
  onCommit(commitIndex: LogIndex): void {
    for (const read of this.#deferred.splice(0)) this.add(read, commitIndex);
  }

  /**
   * Starts a heartbeat round and returns the context that identifies it. The context is empty if no
   * read is waiting, unless `marked` is set.
   */
  startRound({ marked }: { readonly marked: boolean }): Uint8Array {
    this.#round++;
    this.#roundDue = false;
    if (this.#waiting.length === 0 && !marked) return NO_CONTEXT;
    const context = new Uint8Array(CONTEXT_BYTES);
    new DataView(context.buffer).setFloat64(0, this.#round);
    return context;
  }

  onHeartbeatResponse(from: RaftId, context: Uint8Array): void {
    if (context.length !== CONTEXT_BYTES) return;
    const round = new DataView(context.buffer, context.byteOffset).getFloat64(0);
    if (round > (this.#ackedRounds.get(from) ?? 0)) this.#ackedRounds.set(from, round);
  }

  /** The newest round that a majority has answered; `self` needs no heartbeat. */
  confirmedRound(configuration: Configuration, self: RaftId): number {
    return jointIndex(configuration, (member) =>
      member === self ? this.#round : (this.#ackedRounds.get(member) ?? 0),
    );
  }

  /** Answers every read that a majority has confirmed. */
  release(configuration: Configuration, self: RaftId): void {
    if (this.#waiting.length === 0) return;
    const confirmed = this.confirmedRound(configuration, self);
    while (this.#waiting.length > 0) {
      const read = must(this.#waiting[0], "LeaderReads: missing read");
      if (read.round > confirmed) return;
      this.#waiting.shift();
      this.#respond(read, read.index);
    }
  }
}
