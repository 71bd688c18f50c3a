// A window that is wider than the path needs only fills the queue of its slowest link. Raft's heartbeats
// wait in the same queue, and 300 ms of silence start an election. So the receiver of a
// bulk stream keeps the window at a small multiple of what the path holds, as BBR does.

import type { Http2Session } from "node:http2";
import { setTimeout } from "node:timers/promises";
import { realClock } from "../system/real/clock.ts";
import { countBulkTraffic } from "../system/real/heap-room.ts";

/** Takes 100 ms at 20 Mbit/s. */
export const MIN_WINDOW_BYTES = 256 << 10;
/** Lets the link's queue run empty. */
const DRAIN_WINDOW_BYTES = 16 << 10;
/** The round trip is measured again after this many samples, because a route can change. */
const ROUND_TRIP_SAMPLES = 100;
/** Added to the round trip, because a busy process reads in bursts. */
const TURN_MS = 25;
/** The pause between two pings. */
const SAMPLE_MS = 50;
/** A connection that receives fewer bytes in this time, as that of a followed log does, is never pinged. */
const QUIET_MS = 500;
const QUIET_BYTES = 32 << 10;
/** The best of this many samples counts, because the window is renewed in halves. */
const SAMPLES = 4;
/** A ping that takes this much longer than the fastest one has waited in a queue. */
const QUEUED_MS = 60;

export interface PathSamples {
  /** The rates during the recent pings. */
  readonly bytesPerMs: readonly number[];
  readonly fastestPingMs: number;
  readonly lastPingMs: number;
}

/** Without a queue, the window has room for a higher rate. */
export function windowFor(path: PathSamples, maxBytes: number): number {
  const gain = path.lastPingMs - path.fastestPingMs < QUEUED_MS ? 3 : 2;
  const heldBytes = Math.max(0, ...path.bytesPerMs) * (path.fastestPingMs + TURN_MS);
  return Math.min(maxBytes, Math.max(MIN_WINDOW_BYTES, Math.round(gain * heldBytes)));
}

/** All quiet connections check at the same multiples of `QUIET_MS`, so the process wakes once for them. */
export function quietPollMs(nowMs: number): number {
  return Math.ceil((Math.round(nowMs / QUIET_MS) + 1) * QUIET_MS - nowMs);
}

/** Adjusts the receive window of the session's streams to the path, until the session closes. */
export function paceWindow(session: Http2Session, maxBytes: number): void {
  // A closed session throws at its next use. Its streams report that.
  new WindowPacer(session, maxBytes).run().catch(() => undefined);
}

class WindowPacer {
  readonly #session: Http2Session;
  readonly #maxBytes: number;
  readonly #closed = new AbortController();
  #windowBytes = 0;
  #countedBytes = 0;

  constructor(session: Http2Session, maxBytes: number) {
    this.#session = session;
    this.#maxBytes = maxBytes;
    session.once("close", () => this.#closed.abort());
  }

  async run(): Promise<void> {
    this.#setWindow(MIN_WINDOW_BYTES);
    // The connection's window is renewed in halves too, and must not run out before a stream's.
    this.#session.setLocalWindowSize(2 * this.#maxBytes);
    while (!this.#closed.signal.aborted) {
      const pollMs = quietPollMs(realClock.monotonicMs());
      if (await this.#receivesData(pollMs, pollMs)) await this.#followTransfer();
      this.#setWindow(MIN_WINDOW_BYTES);
    }
  }

  /** Returns once the connection is quiet. */
  async #followTransfer(): Promise<void> {
    let bytesPerMs: readonly number[] = [];
    let fastestPingMs = Infinity;
    let count = 0;
    do {
      if (count++ % ROUND_TRIP_SAMPLES === 0) fastestPingMs = await this.#pingWithoutQueue();
      const startBytes = this.#bytesRead;
      const lastPingMs = await this.#ping();
      bytesPerMs = [...bytesPerMs, (this.#bytesRead - startBytes) / lastPingMs].slice(-SAMPLES);
      fastestPingMs = Math.min(fastestPingMs, lastPingMs);
      this.#setWindow(windowFor({ bytesPerMs, fastestPingMs, lastPingMs }, this.#maxBytes));
    } while (await this.#receivesData(SAMPLE_MS));
  }

  /** Docker's managers close a connection after the fourth ping in a row without data. */
  async #receivesData(pollMs: number, withinMs = QUIET_MS): Promise<boolean> {
    const startBytes = this.#bytesRead;
    for (let waitedMs = 0; waitedMs < withinMs; waitedMs += pollMs) {
      await setTimeout(pollMs, undefined, { ref: false, signal: this.#closed.signal });
      this.#countTraffic();
      if (this.#bytesRead - startBytes >= QUIET_BYTES) return true;
    }
    return false;
  }

  #countTraffic(): void {
    const bytes = this.#bytesRead + this.#session.socket.bytesWritten;
    countBulkTraffic(bytes - this.#countedBytes);
    this.#countedBytes = bytes;
  }

  async #pingWithoutQueue(): Promise<number> {
    const windowBytes = this.#windowBytes;
    this.#setWindow(DRAIN_WINDOW_BYTES);
    await this.#ping(); // Its response follows all that was sent with the wider window.
    const ms = await this.#ping();
    this.#setWindow(windowBytes);
    return ms;
  }

  #ping(): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#session.ping((error, ms) => (error ? reject(error) : resolve(ms)));
    });
  }

  get #bytesRead(): number {
    return this.#session.socket.bytesRead;
  }

  #setWindow(bytes: number): void {
    if (bytes !== this.#windowBytes) this.#session.settings({ initialWindowSize: bytes });
    this.#windowBytes = bytes;
  }
}
