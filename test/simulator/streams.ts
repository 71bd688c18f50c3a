import type { OperationalError } from "../../src/base/errors.ts";

/** Flow control window: the maximum number of unread messages per direction of a call. */
export const WINDOW = 16;

/** The sending half of a stream. Blocks while the window is full. */
export class Sender {
  readonly #transmit: (bytes: Uint8Array) => void;
  #credits = WINDOW;
  #waiting: { readonly wake: () => void; readonly fail: (error: Error) => void }[] = [];
  #error: OperationalError | undefined;
  #discards = false;

  constructor(transmit: (bytes: Uint8Array) => void) {
    this.#transmit = transmit;
  }

  async send(bytes: Uint8Array): Promise<void> {
    while (this.#credits === 0 && this.#error === undefined && !this.#discards) {
      await new Promise<void>((wake, fail) => {
        this.#waiting.push({ wake, fail });
      });
    }
    if (this.#error !== undefined) throw this.#error;
    if (this.#discards) return;
    this.#credits--;
    this.#transmit(bytes);
  }

  addRoom(): void {
    this.#credits++;
    this.#waiting.shift()?.wake();
  }

  /** Drops all further messages, because the receiver has finished. */
  discard(): void {
    this.#discards = true;
    for (const { wake } of this.#waiting.splice(0)) wake();
  }

  fail(error: OperationalError): void {
    this.#error ??= error;
    for (const { fail } of this.#waiting.splice(0)) fail(this.#error);
  }
}

/** The receiving half of a stream. Grants the sender one credit per message read. */
export class Receiver {
  readonly #onRead: () => void;
  readonly #queue: Uint8Array[] = [];
  #wake: (() => void) | undefined;
  #end: { readonly error?: OperationalError } | undefined;

  constructor(onRead: () => void) {
    this.#onRead = onRead;
  }

  push(bytes: Uint8Array): void {
    if (this.#end !== undefined) return;
    this.#queue.push(bytes);
    this.#wake?.();
  }

  /** Ends the stream. Queued messages can still be read. */
  finish(): void {
    this.#end ??= {};
    this.#wake?.();
  }

  /** Discards queued messages and fails the next read. */
  fail(error: OperationalError): void {
    if (this.#end !== undefined && this.#queue.length === 0) return;
    this.#queue.length = 0;
    this.#end = { error };
    this.#wake?.();
  }

  /** Returns the next message, or undefined at the end of the stream. */
  async next(): Promise<Uint8Array | undefined> {
    while (this.#queue.length === 0 && this.#end === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const bytes = this.#queue.shift();
    if (bytes !== undefined) {
      this.#onRead();
      return bytes;
    }
    if (this.#end?.error !== undefined) throw this.#end.error;
    return undefined;
  }
}
