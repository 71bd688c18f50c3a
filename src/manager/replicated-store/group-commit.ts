import { OperationalError } from "../../base/errors.ts";
import type { Caller } from "../../model/access/caller.ts";
import type { Action } from "../store/action.ts";
import type { Batch } from "../store/batch.ts";
import { Transaction, type Stamp } from "../store/transaction.ts";
import { encodeActions } from "./entry.ts";
import { asRepeatable } from "./interrupted-writes.ts";

export interface QueuedTransaction {
  /** Allows splitting an oversized transaction across entries. */
  readonly divisible: boolean;
  /** Absent for the leader's loops, which end with its leadership. */
  readonly caller?: Caller | undefined;
  /** Runs the transaction and returns a callback to invoke after the commit. */
  run(tx: Transaction): () => void;
  reject(error: unknown): void;
}

/** Docker's managers reject larger entries. Source: swarmkit store.MaxTransactionBytes. */
const MAX_ENTRY_BYTES = 1.5 * 1024 * 1024;

/** A group is closed at this size, so that encoding does not block the event loop for long. */
const GROUP_BYTES = 512 * 1024;

/** Count limits that also close a group, to bound event-loop time. */
const GROUP_ACTIONS = 500;
const GROUP_TRANSACTIONS = 500;

/** The contents of one log entry and the transactions waiting for its commit. */
export class PendingEntry {
  readonly actions: Action[] = [];
  readonly data: Uint8Array[] = [];
  readonly #waiting: { readonly done: () => void; readonly waiting: QueuedTransaction }[] = [];
  bytes = 0;
  /** Set if the proposal was interrupted. Resolves with true if the entry is committed after all. */
  lateCommit: Promise<boolean> | undefined;

  add(waiting: QueuedTransaction, done: () => void): void {
    this.#waiting.push({ waiting, done });
  }

  settle(failure: unknown): void {
    for (const { waiting, done } of this.#waiting) {
      if (failure === undefined) done();
      else if (!waiting.caller || waiting.divisible) waiting.reject(failure);
      else if (!this.lateCommit) waiting.reject(asRepeatable(failure));
      else
        this.lateCommit.then(
          (isCommitted) => (isCommitted ? done() : waiting.reject(failure)),
          (error: unknown) => waiting.reject(error),
        );
    }
  }
}

/**
 * Runs transactions in sequence on one batch and packs them into as few log entries as possible. A
 * failed transaction is rolled back. It is rejected only after the earlier ones commit, because its
 * failure may depend on their changes.
 */
export class GroupCommit {
  readonly #batch: Batch;
  readonly #stamp: Stamp;
  readonly #entries: PendingEntry[] = [];

  constructor(batch: Batch, stamp: Stamp) {
    this.#batch = batch;
    this.#stamp = stamp;
  }

  get entries(): readonly PendingEntry[] {
    return this.#entries;
  }

  /**
   * Runs transactions until the group is full or `isOutOfTime`, and returns how many ran. Yields
   * while it encodes a transaction that alone fills the group. No transaction runs after a yield,
   * because the batch may be outdated by then.
   */
  *runInSteps(
    transactions: readonly QueuedTransaction[],
    isOutOfTime: () => boolean,
  ): Generator<undefined, number> {
    let count = 0;
    for (const transaction of transactions) {
      let hasYielded = false;
      for (const step of this.#run(transaction)) {
        hasYielded = true;
        yield step;
      }
      count++;
      if (hasYielded || this.#isFull() || count >= GROUP_TRANSACTIONS || isOutOfTime()) break;
    }
    return count;
  }

  #isFull(): boolean {
    let bytes = 0;
    let actions = 0;
    for (const entry of this.#entries) {
      bytes += entry.bytes;
      actions += entry.actions.length;
    }
    return bytes >= GROUP_BYTES || actions >= GROUP_ACTIONS;
  }

  *#run(waiting: QueuedTransaction): Generator<undefined, void> {
    const mark = this.#batch.mark();
    const tx = new Transaction(this.#batch, this.#stamp);
    try {
      const done = waiting.run(tx);
      const chunks = yield* encode(tx.actions, waiting.divisible);
      const entries = chunks.map((chunk) => this.#appendChunk(chunk));
      (entries.at(-1) ?? this.#entryWithCapacity(0)).add(waiting, done);
    } catch (error) {
      this.#batch.rollBack(mark);
      this.#entryWithCapacity(0).add(waiting, () => waiting.reject(error));
    }
  }

  #appendChunk({ actions, data, bytes }: EncodedChunk): PendingEntry {
    const entry = this.#entryWithCapacity(bytes);
    entry.actions.push(...actions);
    entry.data.push(...data);
    entry.bytes += bytes;
    return entry;
  }

  #entryWithCapacity(bytes: number): PendingEntry {
    const last = this.#entries.at(-1);
    if (last && last.bytes + bytes <= MAX_ENTRY_BYTES) return last;
    const entry = new PendingEntry();
    this.#entries.push(entry);
    return entry;
  }
}

/** Actions that fit into one entry, with their encoding. */
interface EncodedChunk {
  readonly actions: Action[];
  readonly data: Uint8Array[];
  bytes: number;
}

/** Encodes each action once, and splits them if they exceed one entry and `divisible` is set. */
function* encode(
  actions: readonly Action[],
  divisible: boolean,
): Generator<undefined, readonly EncodedChunk[]> {
  const chunks: EncodedChunk[] = [];
  let totalBytes = 0;
  for (const action of actions) {
    if (totalBytes >= GROUP_BYTES) yield;
    const data = encodeActions([action]);
    let chunk = chunks.at(-1);
    if (!chunk || (divisible && chunk.bytes + data.length > MAX_ENTRY_BYTES)) {
      chunk = { actions: [], data: [], bytes: 0 };
      chunks.push(chunk);
    }
    chunk.actions.push(action);
    chunk.data.push(data);
    chunk.bytes += data.length;
    totalBytes += data.length;
  }
  const oversized = chunks.find(({ bytes }) => bytes > MAX_ENTRY_BYTES);
  if (!oversized) return chunks;
  throw new OperationalError(
    "resourceExhausted",
    `The transaction is too large: it has ${oversized.bytes} bytes, and at most ${MAX_ENTRY_BYTES} are possible`,
    { reason: "tooLarge" },
  );
}
