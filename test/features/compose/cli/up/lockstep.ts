import { once } from "node:events";
import { createServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { SerialQueue } from "../../../../../src/system/async/serial-queue.ts";
import type { Clock } from "../../../../../src/system/clock.ts";
import type { Channel } from "../../../../../src/system/rpc.ts";
import type { SimCluster } from "../../../../simulator/cluster.ts";
import { steppingChannel, untilSettled } from "../../../volumes/command-line.ts";

export interface SentRequest {
  readonly method: string;
  /** With the query, but without the API version. */
  readonly path: string;
  readonly headers: IncomingMessage["headers"];
  readonly body: Buffer;
}

interface HeldRequest extends SentRequest {
  readonly incoming: IncomingMessage;
  readonly outgoing: ServerResponse;
}

interface Timer {
  readonly atMs: number;
  readonly wake: () => void;
  /** Time passes only for a sleep. A timeout or a renewal alone does not advance it. */
  readonly isSleep: boolean;
}

/**
 * Runs a client and a simulated cluster in turns. A relay holds all requests until the client is
 * idle, and then answers them together, so each round is one serial round trip. Virtual time passes
 * only during a call and while the client sleeps, so the results do not depend on the machine.
 */
export class Lockstep implements Clock {
  readonly #cluster: SimCluster;
  readonly #queue = new SerialQueue();
  readonly #timers = new Set<Timer>();
  readonly #held: HeldRequest[] = [];

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  monotonicMs(): number {
    return this.#cluster.sim.nowMs;
  }

  wallMs(): number {
    return this.#cluster.sim.wallMs;
  }

  after(ms: number, wake: () => void, isSleep = false): () => void {
    const timer = { atMs: this.monotonicMs() + ms, wake, isSleep };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  sleep(ms: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        signal.removeEventListener("abort", wake);
        resolve();
      };
      const cancel = this.after(ms, wake, true);
      signal.addEventListener("abort", wake);
      if (signal.aborted) wake();
    });
  }

  /** The API's channel to the leader. */
  channel(): Channel {
    return steppingChannel(this.#cluster, this.#queue, undefined, 0);
  }

  /** Relays `socket` to `target` until `client` ends. */
  async run<T>(
    { socket, target }: Readonly<Record<"socket" | "target", string>>,
    client: () => Promise<T>,
    onRound: (requests: readonly SentRequest[]) => void,
  ): Promise<T> {
    const relay = createServer((incoming, outgoing) => {
      const { method = "", url = "", headers } = incoming;
      const path = decodeURIComponent(url.replace(/^\/v[\d.]+/, ""));
      buffer(incoming).then(
        (body) => this.#held.push({ method, path, headers, body, incoming, outgoing }),
        () => undefined,
      );
    });
    relay.keepAliveTimeout = 0;
    await once(relay.listen(socket), "listening");
    const progress = { hasEnded: false };
    const result = client().finally(() => (progress.hasEnded = true));
    result.catch(() => undefined);
    try {
      while (!progress.hasEnded) {
        await this.#settled();
        if (this.#held.length > 0) await this.#answer(this.#held.splice(0), target, onRound);
        else await this.#advance();
      }
    } finally {
      relay.closeAllConnections();
      await once(relay.close(), "close");
      await this.#settled();
    }
    return result;
  }

  #settled(): Promise<void> {
    return untilSettled(this.#queue);
  }

  async #answer(
    round: readonly HeldRequest[],
    socketPath: string,
    onRound: (requests: readonly SentRequest[]) => void,
  ): Promise<void> {
    onRound(round);
    const deliveries: (() => void)[] = [];
    for (const { incoming, outgoing, method, headers, body } of round) {
      const call = request({ socketPath, agent: false, method, path: incoming.url, headers });
      const responded = new Promise<IncomingMessage>((resolve) => call.on("response", resolve));
      call.on("error", () => outgoing.destroy()).end(body);
      outgoing.on("close", () => call.destroy());
      const deliver = (response: IncomingMessage): void => {
        // The client keeps its connections, as it does with a daemon.
        const { connection: _, ...kept } = response.headers;
        response.pipe(outgoing.writeHead(response.statusCode!, kept));
      };
      deliveries.push(() => void responded.then(deliver));
      await this.#settled();
    }
    for (const deliver of deliveries) deliver();
  }

  async #advance(): Promise<void> {
    const timers = [...this.#timers].sort((a, b) => a.atMs - b.atMs);
    const [next] = timers;
    if (!next || !timers.some(({ isSleep }) => isSleep)) return;
    const ms = Math.max(0, next.atMs - this.monotonicMs());
    await this.#queue.run(() => this.#cluster.sim.advance(ms));
    for (const timer of timers)
      if (timer.atMs <= next.atMs && this.#timers.delete(timer)) timer.wake();
  }
}
