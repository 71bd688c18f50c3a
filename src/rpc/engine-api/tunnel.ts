// Carries many connections over one, so that a command needs one SSH login. A frame is a kind
// (1 byte), a connection's number and a size (4 bytes each). Only DATA has a payload.

import { Duplex } from "node:stream";
import { OperationalError } from "../../base/errors.ts";

/** Value of the header `Upgrade` with which `GET /_ping` opens a tunnel. */
export const TUNNEL_PROTOCOL = "skein-tunnel";

const [OPEN, DATA, CREDIT, END, CLOSE] = [0, 1, 2, 3, 4];
const HEADER_BYTES = 9;
const MAX_DATA_BYTES = 64 * 1024;
/** Unread bytes of a connection at which its writer waits. The other connections continue. */
const WINDOW_BYTES = 2 * 1024 * 1024;
/** Opening more ends the tunnel. */
export const MAX_CONNECTIONS = 1024;

type Send = (kind: number, value: number | Buffer, done?: () => void) => void;

export class Tunnel {
  readonly #carrier: Duplex;
  readonly #accept: ((connection: Duplex) => void) | undefined;
  readonly #connections = new Map<number, TunnelConnection>();
  #lastId = 0;
  #isDraining = false;
  #rest: Buffer = Buffer.alloc(0);

  /** The server passes `accept`, and the client calls `open`. */
  constructor(carrier: Duplex, accept?: (connection: Duplex) => void) {
    this.#carrier = carrier;
    this.#accept = accept;
    carrier.on("data", (chunk: Buffer) => this.#receive(chunk));
    carrier.on("error", () => undefined).on("end", () => carrier.destroy());
    carrier.on("close", () => {
      for (const connection of this.#connections.values()) connection.destroy(new TunnelLoss());
    });
  }

  open(): Duplex {
    if (this.#carrier.destroyed) throw new TunnelLoss();
    this.#send(++this.#lastId, OPEN, 0);
    return this.#add(this.#lastId);
  }

  /** Ends the tunnel once it has no connections. */
  drain(): void {
    this.#isDraining = true;
    if (this.#connections.size === 0) this.#carrier.end();
  }

  destroy(): void {
    this.#carrier.destroy();
  }

  #add(id: number): Duplex {
    const connection = new TunnelConnection((...frame) => this.#send(id, ...frame));
    this.#connections.set(id, connection);
    return connection.on("close", () => {
      this.#connections.delete(id);
      if (this.#isDraining) this.drain();
    });
  }

  #send(id: number, ...[kind, value, done]: Parameters<Send>): void {
    const hasData = typeof value !== "number";
    const frame = Buffer.allocUnsafe(HEADER_BYTES + (hasData ? value.length : 0));
    frame.writeUInt8(kind, 0);
    frame.writeUInt32BE(id, 1);
    frame.writeUInt32BE(hasData ? value.length : value, 5);
    if (hasData) value.copy(frame, HEADER_BYTES);
    this.#carrier.write(frame, () => done?.());
  }

  #receive(chunk: Buffer): void {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (this.#rest.length >= HEADER_BYTES && !this.#carrier.destroyed) {
      const bytes = this.#rest;
      const [kind, id, size] = [bytes.readUInt8(0), bytes.readUInt32BE(1), bytes.readUInt32BE(5)];
      const end = HEADER_BYTES + (kind === DATA ? size : 0);
      if (!this.#isValid(kind, id, size)) this.#carrier.destroy();
      else if (end > bytes.length) return;
      else {
        this.#rest = bytes.subarray(end);
        if (kind === OPEN) this.#accept?.(this.#add(id));
        else this.#connections.get(id)?.receive(kind, size, bytes.subarray(HEADER_BYTES, end));
      }
    }
  }

  #isValid(kind: number, id: number, size: number): boolean {
    if (kind !== OPEN) return kind === DATA ? size <= MAX_DATA_BYTES : kind <= CLOSE;
    // Each open connection buffers one frame at most, so more means that the client does not read.
    const isRead = this.#carrier.writableLength <= MAX_CONNECTIONS * MAX_DATA_BYTES;
    return isRead && !this.#connections.has(id) && this.#connections.size < MAX_CONNECTIONS;
  }
}

class TunnelConnection extends Duplex {
  readonly #send: Send;
  #credit = WINDOW_BYTES;
  /** Received bytes for which the peer has no new credit yet. */
  #owed = 0;
  #resume: (() => void) | undefined;
  #isPeerClosed = false;

  constructor(send: Send) {
    super({ allowHalfOpen: true });
    this.#send = send;
  }

  receive(kind: number, size: number, data: Buffer): void {
    if (kind === DATA) {
      this.#owed += size;
      if (this.#owed > WINDOW_BYTES) this.destroy(new TunnelLoss());
      else this.push(data);
      return;
    }
    if (kind === CREDIT) this.#credit += size;
    else this.push(null);
    if (kind === CLOSE && !this.#isPeerClosed) {
      // As with a socket, the data that has arrived stays readable.
      this.#isPeerClosed = true;
      if (this.readableEnded) this.destroy();
      else this.once("end", () => this.destroy());
    }
    this.#resume?.();
  }

  override _read(): void {
    if (this.#owed < WINDOW_BYTES / 4) return;
    const owed = this.#owed;
    this.#owed = 0;
    this.#send(CREDIT, owed);
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: () => void): void {
    const size = Math.min(chunk.length, this.#credit, MAX_DATA_BYTES);
    const next = (): void => this._write(chunk.subarray(size), encoding, done);
    this.#resume = undefined;
    this.#credit -= size;
    if (chunk.length === 0 || this.#isPeerClosed || this.destroyed) done();
    else if (size === 0) this.#resume = next;
    else this.#send(DATA, chunk.subarray(0, size), next);
  }

  override _final(done: () => void): void {
    this.#send(END, 0, done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.#isPeerClosed) this.#send(CLOSE, 0);
    done(error);
  }
}

/** Ends a connection that was open, so the daemon may have received its request. */
export class TunnelLoss extends OperationalError {
  constructor() {
    super("unavailable", "The SSH connection to the Skein daemon was lost", {
      reason: "unreachable",
    });
  }
}
