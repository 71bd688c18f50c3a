import { OperationalError, type ErrorCode, type Reason } from "../../src/base/errors.ts";
import type { CertificateInfo } from "../../src/system/certificates.ts";
import type { Metadata } from "../../src/system/rpc.ts";
import type { Links } from "./links.ts";
import type { SimProcess } from "./process.ts";

/** Unit of transfer on a connection. Messages are carried as encoded bytes. */
export type Frame =
  | {
      readonly kind: "open";
      readonly call: number;
      readonly path: string;
      readonly metadata: Metadata;
    }
  | { readonly kind: "message"; readonly call: number; readonly bytes: Uint8Array }
  /** The client has finished sending. */
  | { readonly kind: "end"; readonly call: number }
  /** The server is done with the call. */
  | {
      readonly kind: "status";
      readonly call: number;
      readonly code?: ErrorCode;
      readonly reason?: Reason | undefined;
      readonly message: string;
    }
  | { readonly kind: "cancel"; readonly call: number }
  /** Flow control: the receiver has room for one more message. */
  | { readonly kind: "credit"; readonly call: number }
  | { readonly kind: "reset"; readonly call: 0 };

export interface Listener {
  onFrame(frame: Frame): void;
  onClose(error: OperationalError): void;
}

/**
 * One end of a reliable, ordered connection, like a TCP socket. Frames wait while the link is
 * blocked. The endpoint closes after `keepaliveMs` without connectivity.
 */
export class Endpoint {
  readonly process: SimProcess;
  readonly address: string;
  /** Identity from the peer's certificate. */
  readonly peerIdentity: CertificateInfo | undefined;
  readonly keepaliveMs: number;
  listener: Listener | undefined;
  /** Called once when this end is closed, for whatever reason. */
  onEnd: (() => void) | undefined;
  #peer: Endpoint | undefined;
  #open = true;
  #lastArrivalMs = 0;
  /** Frames not yet delivered, oldest first. Each has one packet, which is in flight or lost. */
  readonly #inFlight: Frame[] = [];
  #lostPackets = 0;
  readonly #links: Links;

  constructor(
    process: SimProcess,
    links: Links,
    options: Pick<Endpoint, "address" | "peerIdentity" | "keepaliveMs">,
  ) {
    this.process = process;
    this.#links = links;
    this.address = options.address;
    this.peerIdentity = options.peerIdentity;
    this.keepaliveMs = options.keepaliveMs;
  }

  static connect(one: Endpoint, other: Endpoint): void {
    one.#peer = other;
    other.#peer = one;
  }

  get isOpen(): boolean {
    return this.#open;
  }

  get peer(): Endpoint | undefined {
    return this.#peer;
  }

  send(frame: Frame): void {
    if (this.#open && this.process.step("a send")) this.#transmit(frame);
  }

  /** Closes this end and sends a reset to the peer. */
  close(error: OperationalError): void {
    if (!this.#open) return;
    this.#transmit({ kind: "reset", call: 0 });
    this.#fail(error);
  }

  /**
   * Handles the death of the process: its kernel resets the connection, unless the host is down
   * too.
   */
  abandon(): void {
    if (!this.#open) return;
    this.#open = false;
    this.listener = undefined;
    this.onEnd?.();
    if (this.#links.isUp(this.process.host)) this.#transmit({ kind: "reset", call: 0 });
  }

  /**
   * True if keepalive probes succeed. The peer's kernel answers them, even if its process is
   * paused.
   */
  get isHealthy(): boolean {
    const peer = this.#peer;
    if (peer === undefined) return true;
    const [localHost, peerHost] = [this.process.host, peer.process.host];
    return (
      peer.isOpen &&
      this.#links.passes(localHost, peerHost) &&
      this.#links.passes(peerHost, localHost)
    );
  }

  /** Resends lost packets if the link has recovered. */
  retransmit(): void {
    const peer = this.#peer;
    if (peer === undefined || this.#lostPackets === 0) return;
    const [localHost, peerHost] = [this.process.host, peer.process.host];
    if (!this.#links.passes(localHost, peerHost)) return;
    const lostPackets = this.#lostPackets;
    this.#lostPackets = 0;
    for (let packet = 0; packet < lostPackets; packet++) this.#sendPacket(peer);
  }

  get lostPackets(): number {
    return this.#lostPackets;
  }

  #transmit(frame: Frame): void {
    if (this.#peer === undefined) return;
    this.#record(frame, this.#peer);
    this.#inFlight.push(frame);
    this.#sendPacket(this.#peer);
  }

  /** Each arriving packet delivers the oldest frame, which preserves the order. */
  #sendPacket(peer: Endpoint): void {
    const { sim, host } = this.process;
    const latencyMs = this.#links.latencyMs(host, peer.process.host);
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, sim.nowMs + latencyMs);
    sim.schedule(this.#lastArrivalMs - sim.nowMs, () => {
      if (!this.#links.passes(host, peer.process.host)) {
        this.#lostPackets++;
        return;
      }
      const frame = this.#inFlight.shift();
      if (frame !== undefined) peer.#arrive(frame);
    });
  }

  #arrive(frame: Frame): void {
    if (this.#open) {
      this.process.post(() => this.#receive(frame));
    } else if (frame.kind !== "reset") {
      // Like TCP, answer data on a closed connection with a reset.
      this.#transmit({ kind: "reset", call: 0 });
    }
  }

  #receive(frame: Frame): void {
    if (!this.#open) return;
    if (frame.kind === "reset") {
      this.#fail(new OperationalError("unavailable", `Connection with ${this.address} was reset`));
    } else {
      this.listener?.onFrame(frame);
    }
  }

  #fail(error: OperationalError): void {
    if (!this.#open) return;
    this.#open = false;
    const { listener } = this;
    this.listener = undefined;
    listener?.onClose(error);
    this.onEnd?.();
  }

  #record(frame: Frame, peer: Endpoint): void {
    const { trace } = this.process.sim;
    trace.text(`${this.process.name}>${peer.process.name} ${frame.kind} ${frame.call}`);
    if (frame.kind === "message") trace.bytes(frame.bytes);
  }
}
