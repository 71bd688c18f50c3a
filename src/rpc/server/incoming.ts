import { setImmediate } from "node:timers/promises";
import type grpc from "@grpc/grpc-js";

/** Reading pauses at this many messages. grpc-js buffers another 16. */
const MAX_BUFFERED = 4;

interface Reader<T> {
  readonly resolve: (result: IteratorResult<T, undefined>) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Iterates over a client stream for a single reader, with backpressure. Throws the abort reason or
 * a decoding error. Twice as fast as Node.js's stream iterator, which matters because all Raft
 * traffic passes through it.
 */
export class IncomingStream<T> implements AsyncIterableIterator<T, undefined> {
  readonly #call: grpc.ServerReadableStream<Buffer, Buffer>;
  readonly #decode: (bytes: Buffer) => T;
  readonly #signal: AbortSignal;
  readonly #buffer: T[] = [];
  #reader: Reader<T> | undefined;
  #started = false;
  #end: { readonly error: unknown } | "finished" | undefined;

  constructor(
    call: grpc.ServerReadableStream<Buffer, Buffer>,
    decode: (bytes: Buffer) => T,
    signal: AbortSignal,
  ) {
    this.#call = call;
    this.#decode = decode;
    this.#signal = signal;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<IteratorResult<T, undefined>> {
    if (!this.#started) this.#start();
    if (this.#buffer.length > 0) {
      const value = this.#buffer.shift() as T;
      if (this.#buffer.length === 0 && this.#call.isPaused()) this.#call.resume();
      return Promise.resolve({ done: false, value });
    }
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject };
      if (this.#end) this.#settleReader();
    });
  }

  async return(): Promise<IteratorResult<T, undefined>> {
    this.#finish("finished");
    this.#call.destroy();
    return { done: true, value: undefined };
  }

  #start(): void {
    this.#started = true;
    const call = this.#call;
    const onAbort = (): void => {
      this.#finish({ error: this.#signal.reason });
      // The stream would otherwise stay open after the caller disconnects.
      call.destroy();
    };
    let ended = false;
    // Node.js emits "end" even for a reset stream and reports the reset just afterwards, so wait
    // one turn.
    const settle = async (): Promise<void> => {
      await setImmediate();
      this.#finish(
        ended ? "finished" : { error: new Error("The caller's stream was interrupted") },
      );
    };
    call.on("data", (bytes: Buffer) => this.#onMessage(bytes));
    call.once("end", () => {
      ended = true;
      void settle();
    });
    call.once("close", () => void settle());
    // Never removed: an unhandled error would crash the process.
    call.on("error", (error) => this.#finish({ error }));
    this.#signal.addEventListener("abort", onAbort, { once: true });
    if (this.#signal.aborted) onAbort();
  }

  #onMessage(bytes: Buffer): void {
    if (this.#end) return;
    let value: T;
    try {
      value = this.#decode(bytes);
    } catch (error) {
      this.#finish({ error });
      this.#call.destroy();
      return;
    }
    const reader = this.#reader;
    this.#reader = undefined;
    if (reader) reader.resolve({ done: false, value });
    else if (this.#buffer.push(value) >= MAX_BUFFERED) this.#call.pause();
  }

  /** The first outcome wins. Buffered messages stay readable only after a clean end. */
  #finish(end: { readonly error: unknown } | "finished"): void {
    if (this.#end) return;
    this.#end = end;
    if (end !== "finished") this.#buffer.length = 0;
    if (this.#reader) this.#settleReader();
  }

  #settleReader(): void {
    const reader = this.#reader;
    this.#reader = undefined;
    if (!reader || !this.#end) return;
    if (this.#end === "finished") reader.resolve({ done: true, value: undefined });
    else reader.reject(this.#signal.aborted ? this.#signal.reason : this.#end.error);
  }
}
