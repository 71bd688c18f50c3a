// While data is copied into a pool, each round sends the new part to the standby. A disk is often faster than
// that link, so one round would get nearly all of the data, while the pool's other volumes fall behind.

import type { PoolOrder, VolumeReply } from "../../../model/generated/types.ts";
import { Condition } from "../../../system/async/condition.ts";
import type { Clock } from "../../../system/clock.ts";

/** The length of a round that the pace aims for. */
const TARGET_MS = 5_000;
const FIRST_SLICE_MS = 2_000;
const MIN_SLICE_MS = 250;
/** Longer than the pause between the rounds of an idle pool. */
const QUIET_MS = 15_000;
/** After this, the standby is too far behind for a failover anyway. */
const MAX_WAIT_MS = 60_000;

type Replies = AsyncGenerator<Partial<VolumeReply>, void, undefined>;

/** Times are monotonic. */
interface Round {
  readonly startMs: number;
  readonly endMs: number;
}

/** Paces the copies into this host's pools by the pools' rounds. */
export class RoundPace {
  readonly #clock: Clock;
  /** The latest round that has ended, by pool. */
  readonly #ended = new Map<string, Round>();
  readonly #runningIds = new Set<string>();
  readonly #changed = new Condition();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Times a round. A first copy does not count: its standby has nothing to keep current. */
  async *round({ id, base }: Pick<PoolOrder, "id" | "base">, replies: Replies): Replies {
    if (base === "") return yield* replies;
    const startMs = this.#clock.monotonicMs();
    this.#runningIds.add(id);
    try {
      yield* replies;
    } finally {
      this.#runningIds.delete(id);
      this.#record(id, startMs);
    }
  }

  /** A check that finds no changes counts as a round. */
  async *idleRound(id: string, replies: Replies): Replies {
    for await (const reply of replies) {
      if (reply.pool?.snapshot) this.#record(id, this.#clock.monotonicMs());
      yield reply;
    }
  }

  #record(id: string, startMs: number): void {
    const endMs = this.#clock.monotonicMs();
    for (const [each, round] of this.#ended)
      if (endMs - round.endMs > QUIET_MS) this.#ended.delete(each);
    this.#ended.set(id, { startMs, endMs });
    this.#changed.changed();
  }

  /** Passes the chunks on in slices of time, and waits for a round after each. Without rounds, it does not wait. */
  async *paced<T>(id: string, chunks: AsyncIterable<T>, signal: AbortSignal): AsyncGenerator<T> {
    let sliceMs = FIRST_SLICE_MS;
    let sinceMs = this.#clock.monotonicMs();
    for await (const chunk of chunks) {
      if (this.#clock.monotonicMs() - sinceMs >= sliceMs) {
        if (this.#takesRounds(id)) {
          const tookMs = await this.#nextRoundMs(id, signal);
          const factor = tookMs === undefined ? Infinity : Math.min(2, TARGET_MS / tookMs);
          sliceMs = Math.max(MIN_SLICE_MS, sliceMs * factor);
        }
        sinceMs = this.#clock.monotonicMs();
      }
      yield chunk;
    }
  }

  #takesRounds(id: string): boolean {
    const quietMs = this.#clock.monotonicMs() - (this.#ended.get(id)?.endMs ?? -Infinity);
    return this.#runningIds.has(id) || quietMs < QUIET_MS;
  }

  /** Waits for a round that begins from now on. Returns the longest time of one until then, or undefined after the limit. */
  async #nextRoundMs(id: string, signal: AbortSignal): Promise<number | undefined> {
    const clock = this.#clock;
    const sinceMs = clock.monotonicMs();
    let longestMs = 0;
    const isSent = (): boolean => {
      const round = this.#ended.get(id);
      if (round && round.endMs >= sinceMs)
        longestMs = Math.max(longestMs, round.endMs - round.startMs);
      return !!round && round.startMs >= sinceMs;
    };
    const isInTime = await this.#changed.within(isSent, signal, { clock, ms: MAX_WAIT_MS });
    signal.throwIfAborted();
    return isInTime ? longestMs : undefined;
  }
}
