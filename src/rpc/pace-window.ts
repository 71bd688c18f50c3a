// A window that is wider than the path needs only fills the queue of its slowest link. Raft's heartbeats
// wait in the same queue, and 300 ms of silence cost the leader its term. So the receiver of a
// bulk stream keeps the window at a small multiple of what the path holds, as BBR does.

import type { Http2Session } from "node:http2";
import { setTimeout } from "node:timers/promises";

/** Takes 100 ms at 20 Mbit/s. */
export const MIN_WINDOW_BYTES = 256 << 10;
/** Added to the round trip, because a busy process reads in bursts. */
const TURN_MS = 25;
/** The pause between two pings. */
const SAMPLE_MS = 50;
/** A quiet connection, such as that of a followed log, is checked less often and never pinged. */
const QUIET_SAMPLE_MS = 500;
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

/** Adjusts the receive window of the session's streams to the path, until the session closes. */
export function paceWindow(session: Http2Session, maxBytes: number): void {
  // A closed session throws at its next use. Its streams report that.
  followRate(session, maxBytes).catch(() => undefined);
}

async function followRate(session: Http2Session, maxBytes: number): Promise<void> {
  let windowBytes = MIN_WINDOW_BYTES;
  session.settings({ initialWindowSize: windowBytes });
  session.setLocalWindowSize(maxBytes);
  let fastestPingMs = await ping(session);
  let rates: readonly number[] = [];
  let isActive = false;
  const { socket } = session;
  while (!session.destroyed) {
    const startBytes = socket.bytesRead;
    await setTimeout(rates.length > 0 ? SAMPLE_MS : QUIET_SAMPLE_MS, undefined, { ref: false });
    const pingBytes = socket.bytesRead;
    // Data arrives in bursts, so one empty pause does not show that it has ended.
    const isQuiet: boolean = pingBytes - startBytes < QUIET_BYTES && !isActive;
    const lastPingMs = isQuiet ? fastestPingMs : await ping(session);
    const rate = (socket.bytesRead - pingBytes) / lastPingMs;
    isActive = socket.bytesRead - startBytes >= QUIET_BYTES;
    fastestPingMs = Math.min(fastestPingMs, lastPingMs);
    rates = isQuiet ? [] : [...rates, rate].slice(-SAMPLES);
    const nextBytes = windowFor({ bytesPerMs: rates, fastestPingMs, lastPingMs }, maxBytes);
    if (nextBytes !== windowBytes) session.settings({ initialWindowSize: nextBytes });
    windowBytes = nextBytes;
  }
}

function ping(session: Http2Session): Promise<number> {
  return new Promise((resolve, reject) => {
    session.ping((error, ms) => (error ? reject(error) : resolve(ms)));
  });
}
