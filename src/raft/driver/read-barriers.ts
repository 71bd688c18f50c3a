import { OperationalError } from "../../base/errors.ts";
import type { LogIndex, Term } from "../core/messages.ts";
import type { ReadState } from "../core/reads.ts";

/** Limit on waiting callers. Further reads fail with `resourceExhausted`. */
const MAX_CALLERS = 10_000;
/** A response is accepted for this many retry periods. On a follower, it takes two round trips. */
const RESPONSE_PERIODS = 10;

interface Caller {
  readonly resolve: () => void;
  readonly release: () => void;
}

/** Callers that share one read index request. */
interface Batch {
  readonly callers: Set<Caller>;
  readonly sentAtMs: number;
  readonly term: Term;
  isRetried: boolean;
}

export interface BarrierSeams {
  /** Requests a read index. Returns false if the core rejects the request. */
  readonly ask: (context: Uint8Array) => boolean;
  readonly nowMs: () => number;
  /** Schedules a driver turn. */
  readonly wake: () => void;
  /** Unique across processes and restarts. */
  readonly nonce: Uint8Array;
  readonly retryMs: number;
}

/**
 * Barriers for linearizable reads. All callers of one turn share a read index request. A request
 * is retried after a timeout or an election, with a new context, so that a late response
 * confirms only the reads that arrived before its own request.
 */
export class ReadBarriers {
  readonly #seams: BarrierSeams;
  readonly #queued = new Set<Caller>();
  readonly #inFlight = new Map<string, Batch>();
  /** Batches waiting for their read index to be applied. */
  #confirmed: { readonly index: LogIndex; readonly callers: Set<Caller> }[] = [];
  /** Waiting callers, each with the function that rejects it. */
  readonly #rejecters = new Map<Caller, () => void>();
  #counter = 0;
  #endReason: Error | undefined;

  constructor(seams: BarrierSeams) {
    this.#seams = seams;
  }

  /** Resolves once all entries committed before the call are applied locally. */
  async wait(signal: AbortSignal): Promise<void> {
    if (this.#endReason) throw this.#endReason;
    if (signal.aborted) throw cancelled(signal.reason);
    if (this.#rejecters.size >= MAX_CALLERS) {
      throw new OperationalError(
        "resourceExhausted",
        `${MAX_CALLERS} raft reads are already pending: try again later`,
      );
    }
    await new Promise<void>((resolve, reject) => {
      const onAbort = (): void => {
        this.#forget(caller);
        reject(this.#endReason ?? cancelled(signal.reason));
      };
      const release = (): void => signal.removeEventListener("abort", onAbort);
      const caller: Caller = { resolve, release };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#rejecters.set(caller, onAbort);
      this.#queued.add(caller);
      this.#seams.wake();
    });
  }

  /** Sends one request for all queued callers and those to retry. Called once per turn. */
  flush(term: Term): void {
    const nowMs = this.#seams.nowMs();
    for (const [key, batch] of this.#inFlight) {
      const periods =
        batch.term === term ? (nowMs - batch.sentAtMs) / this.#seams.retryMs : Infinity;
      if (periods >= RESPONSE_PERIODS) this.#inFlight.delete(key);
      if (periods < 1 || batch.isRetried) continue;
      batch.isRetried = true;
      // An earlier request may have confirmed a caller since.
      for (const caller of batch.callers) if (this.#rejecters.has(caller)) this.#queued.add(caller);
    }
    if (this.#queued.size === 0) return;
    const context = this.#nextContext();
    if (!this.#seams.ask(context)) return;
    this.#inFlight.set(keyOf(context), {
      callers: new Set(this.#queued),
      sentAtMs: nowMs,
      term,
      isRetried: false,
    });
    this.#queued.clear();
  }

  confirm(states: readonly ReadState[]): void {
    for (const { context, index } of states) {
      const key = keyOf(context);
      const batch = this.#inFlight.get(key);
      if (!batch) continue; // Expired, or sent before an election or a restart.
      this.#inFlight.delete(key);
      this.#confirmed.push({ index, callers: batch.callers });
    }
  }

  /** Releases the callers whose read index is at most `index`. */
  applied(index: LogIndex): void {
    if (this.#confirmed.length === 0) return;
    const done = this.#confirmed.filter((batch) => batch.index <= index);
    this.#confirmed = this.#confirmed.filter((batch) => batch.index > index);
    for (const { callers } of done) {
      for (const caller of callers) {
        this.#rejecters.delete(caller);
        caller.release();
        caller.resolve();
      }
    }
  }

  /** Rejects all current and future callers. */
  end(reason: Error): void {
    this.#endReason = reason;
    for (const [caller, end] of [...this.#rejecters]) {
      caller.release();
      end();
    }
  }

  #forget(caller: Caller): void {
    this.#rejecters.delete(caller);
    this.#queued.delete(caller);
    for (const { callers } of this.#inFlight.values()) callers.delete(caller);
    for (const { callers } of this.#confirmed) callers.delete(caller);
  }

  #nextContext(): Uint8Array {
    const { nonce } = this.#seams;
    const context = new Uint8Array(nonce.length + 8);
    context.set(nonce);
    new DataView(context.buffer).setFloat64(nonce.length, ++this.#counter);
    return context;
  }
}

function keyOf(context: Uint8Array): string {
  return context.join();
}

function cancelled(reason: unknown): OperationalError {
  return new OperationalError("cancelled", "Gave up waiting for the raft read index", {
    cause: reason,
  });
}
