import { errorCodeOf } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import type { Channel } from "../../system/rpc.ts";
import { RaftService, RaftTransportService } from "../../wire/generated/services.ts";
import { CARRY } from "../wire/transport-codec.ts";
import { messageToWire } from "../wire/message-codec.ts";
import { AppendQueue } from "./append-queue.ts";
import type { Message, RaftId } from "../core/messages.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import { StreamWriter } from "./stream-writer.ts";

export interface PeerConnectionOptions {
  readonly self: RaftId;
  readonly channel: Channel;
  readonly clock: Clock;
  readonly jobs: WaitGroup;
  readonly maxMessageBytes: number;
  /** Called on every successful response. */
  readonly onAnswer: () => void;
  /** Called with the peer's list of managers removed by force-new-cluster. */
  readonly onFormerManagers: (addresses: readonly string[]) => void;
  /** Called once when the connection fails, with the messages that were not sent. */
  readonly onFailure: (error: unknown, unsent: readonly Message[]) => void;
}

/** Limit on pending non-append messages. Further ones are dropped; later ones supersede them. */
const MAX_URGENT = 16;
const MAX_QUEUED_BYTES = 64 << 20;
/** Source: swarmkit, SendTimeout. */
const CALL_TIMEOUT_MS = 2000;
/**
 * Streams have no responses, so active connections are probed for liveness. Probing every second
 * would account for a tenth of an idle leader's CPU use.
 */
const PROBE_MS = 3000;
/** Interval for rechecking a peer that does not support streams. */
const UPGRADE_MS = 60_000;

/**
 * One connection to a peer, used until it fails. Starts with Swarm's unary calls. If the peer runs
 * Skein, it upgrades to two streams, so that heartbeats, votes and responses never queue behind
 * appends.
 */
export class PeerConnection {
  readonly #options: PeerConnectionOptions;
  readonly #calls = new WaitGroup();
  readonly #controller = new AbortController();
  readonly #appends: AppendQueue;
  #urgent: Message[] = [];
  #streams: { readonly urgent: StreamWriter; readonly appends: StreamWriter } | undefined;
  #urgentCalls = 0;
  #appendCallInFlight = false;
  #probing = false;
  #nextProbeMs = Infinity;

  constructor(options: PeerConnectionOptions) {
    this.#options = options;
    this.#appends = new AppendQueue({ maxBytes: MAX_QUEUED_BYTES, ...options });
  }

  /** Returns false if an append was dropped because the queue is full. */
  send(message: Message): boolean {
    const { clock } = this.#options;
    if (!this.#probing && clock.monotonicMs() >= this.#nextProbeMs) this.#start(this.#probe());
    if (message.type === "appendRequest") return this.#sendAppend(message);
    if (this.#streams && this.#urgent.length < MAX_URGENT) {
      this.#urgent.push(message);
      this.#streams.urgent.wake();
    } else if (!this.#streams && this.#urgentCalls < MAX_URGENT) {
      this.#start(this.#callUrgent(message));
    }
    return true;
  }

  close(): void {
    this.#calls.abort();
    this.#controller.abort();
    this.#appends.clear();
    this.#urgent = [];
    this.#options.channel.close();
  }

  /** Unexpected errors end the connection too: the peer must not keep using it. */
  #start(work: Promise<void>): void {
    const onError = (error: unknown): void => {
      if (this.#calls.aborted) throw error; // Already closed: let `jobs` log the error.
      this.#fail(error, []);
    };
    this.#options.jobs.start(work.catch(onError));
  }

  #sendAppend(message: Extract<Message, { type: "appendRequest" }>): boolean {
    const hasRoom = this.#appends.push(message);
    if (this.#appendCallInFlight || this.#calls.aborted) return hasRoom;
    if (this.#streams) this.#streams.appends.wake();
    else this.#start(this.#callAppends());
    return hasRoom;
  }

  async #callUrgent(message: Message): Promise<void> {
    this.#urgentCalls++;
    await this.#call(message);
    this.#urgentCalls--;
  }

  /** Sends appends one at a time to preserve their order. */
  async #callAppends(): Promise<void> {
    this.#appendCallInFlight = true;
    for (let next = this.#appends.shift(); next; next = this.#appends.shift()) {
      await this.#call(next);
      if (this.#streams) break;
    }
    this.#appendCallInFlight = false;
    this.#streams?.appends.wake();
  }

  async #call(message: Message): Promise<void> {
    const { channel, clock, onAnswer } = this.#options;
    try {
      await this.#calls.run(clock, CALL_TIMEOUT_MS, (signal) =>
        channel.unary(
          RaftService.ProcessRaftMessage,
          { message: messageToWire(message) },
          { signal },
        ),
      );
    } catch (error) {
      this.#fail(error, []);
      return;
    }
    if (this.#nextProbeMs === Infinity) this.#nextProbeMs = clock.monotonicMs();
    onAnswer();
  }

  /** Checks liveness and stream support. Only Skein implements this call. */
  async #probe(): Promise<void> {
    const { channel, clock, self, onAnswer, onFormerManagers } = this.#options;
    this.#probing = true;
    try {
      const { formerManagers } = await this.#calls.run(clock, CALL_TIMEOUT_MS, (signal) =>
        channel.unary(RaftTransportService.Probe, { from: self }, { signal }),
      );
      this.#nextProbeMs = clock.monotonicMs() + PROBE_MS;
      if (!this.#calls.aborted) this.#streams ??= this.#openStreams();
      onAnswer();
      onFormerManagers(formerManagers);
    } catch (error) {
      this.#nextProbeMs = clock.monotonicMs() + UPGRADE_MS;
      if (this.#streams || errorCodeOf(error) !== "unimplemented") this.#fail(error, []);
    }
    this.#probing = false;
  }

  #openStreams(): { readonly urgent: StreamWriter; readonly appends: StreamWriter } {
    const open = (next: () => readonly Message[]): StreamWriter =>
      new StreamWriter({
        stream: this.#options.channel.clientStream(CARRY, {
          signal: this.#controller.signal,
        }),
        next,
        start: (work) => this.#start(work),
        clock: this.#options.clock,
        signal: this.#controller.signal,
        onFailure: (error, unsent) => this.#fail(error, unsent),
      });
    return {
      urgent: open(() => this.#urgent.splice(0)),
      appends: open(() => {
        const next = this.#appends.shift();
        return next ? [next] : [];
      }),
    };
  }

  #fail(error: unknown, unsent: readonly Message[]): void {
    if (this.#calls.aborted) return;
    const allUnsent = [...unsent, ...this.#urgent];
    try {
      this.close();
    } finally {
      // Report even if `close` throws, or the peer would keep using this connection.
      this.#options.onFailure(error, allUnsent);
    }
  }
}
