import { OperationalError, parseReason } from "../../base/errors.ts";
import type {
  CallStart,
  CallStatus,
  RequestFrame,
  ResponseFrame,
} from "../../model/generated/types.ts";
import { Wake } from "../../system/async/wake.ts";
import { codeOfStatus } from "../status.ts";
import { Outbox } from "./outbox.ts";
import { INITIAL_CREDIT, REQUESTS, RESPONSES } from "./protocol.ts";

const OK = 0;

/** The client's end of one multiplexed stream. */
export class MultiplexClient {
  readonly #outbox: Outbox<RequestFrame>;
  readonly #calls = new Map<number, MultiplexedCall>();
  /** First frames that may still be in the outbox, by call id. */
  readonly #unsent = new Map<number, RequestFrame>();
  #lastCallId = 0;

  /** `write` sends one gRPC message. */
  constructor(write: (bytes: Uint8Array, onWritten: () => void) => void) {
    this.#outbox = new Outbox(
      (frames, onWritten) => write(REQUESTS.encode({ frames }), onWritten),
      ({ call }) => call?.request.length ?? 0,
    );
  }

  /** Calls wait for the server's headers, so that one cancelled while connecting is never sent. */
  onHeaders(): void {
    this.#outbox.open();
  }

  start(start: CallStart): MultiplexedCall {
    const frame = { callId: ++this.#lastCallId, call: start };
    const call = new MultiplexedCall(this, frame.callId);
    this.#calls.set(frame.callId, call);
    this.#unsent.set(frame.callId, frame);
    this.#outbox.add(frame, () => this.#unsent.delete(frame.callId));
    return call;
  }

  grant(callId: number, credit: number): void {
    if (this.#calls.has(callId)) this.#outbox.add({ callId, credit });
  }

  cancel(callId: number): void {
    const frame = this.#unsent.get(callId);
    this.#unsent.delete(callId);
    const isWithdrawn = frame !== undefined && this.#outbox.withdraw(frame);
    if (this.#calls.delete(callId) && !isWithdrawn) this.#outbox.add({ callId, cancel: true });
  }

  /** Throws `invalidArgument` if the message is malformed. */
  onMessage(bytes: Uint8Array): void {
    for (const frame of RESPONSES.decode(bytes).frames) {
      this.#calls.get(frame.callId)?.onFrame(frame);
      if (frame.status) this.#calls.delete(frame.callId);
    }
  }

  /** Fails all open calls with the stream's error. */
  onEnd(error: Error): void {
    for (const call of this.#calls.values()) call.end(error);
    this.#calls.clear();
  }
}

export class MultiplexedCall {
  readonly #client: MultiplexClient;
  readonly #id: number;
  readonly #wake = new Wake();
  /** Limited by the credit. */
  #messages: Uint8Array[] = [];
  #chunks: Uint8Array[] = [];
  #consumedCount = 0;
  #outcome: Error | "ok" | undefined;

  constructor(client: MultiplexClient, id: number) {
    this.#client = client;
    this.#id = id;
  }

  /** Returns the next message, or undefined after the last. An error follows earlier messages. */
  async read(): Promise<Uint8Array | undefined> {
    while (this.#messages.length === 0) {
      if (this.#outcome === "ok") return undefined;
      if (this.#outcome) throw this.#outcome;
      await this.#wake.wait();
    }
    if (++this.#consumedCount === INITIAL_CREDIT / 2) {
      this.#client.grant(this.#id, this.#consumedCount);
      this.#consumedCount = 0;
    }
    return this.#messages.shift();
  }

  /** Discards unread messages. */
  cancel(): void {
    if (this.#outcome && this.#messages.length === 0) return;
    this.#messages = [];
    this.#outcome = undefined;
    this.end(new OperationalError("cancelled", "The call was cancelled"));
    this.#client.cancel(this.#id);
  }

  onFrame({ chunk, endsMessage, status }: ResponseFrame): void {
    if (endsMessage && this.#chunks.length === 0) this.#messages.push(chunk);
    else if (endsMessage) this.#messages.push(Buffer.concat([...this.#chunks.splice(0), chunk]));
    else if (!status) this.#chunks.push(chunk);
    if (status) this.end(status.code === OK ? "ok" : errorOf(status));
    else if (endsMessage) this.#wake.set();
  }

  end(outcome: Error | "ok"): void {
    this.#outcome ??= outcome;
    this.#wake.set();
  }
}

function errorOf({ code, details, reason }: CallStatus): OperationalError {
  return new OperationalError(codeOfStatus(code), details, { reason: parseReason(reason) });
}
