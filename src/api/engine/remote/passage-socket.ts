import { Duplex } from "node:stream";
import type { ByteStreams } from "./open-passage.ts";

/** Limits the message size, so that other streams on the connection can interleave. */
const MAX_CHUNK_BYTES = 64 * 1024;

/** Adapts a passage to a socket for HTTP, with backpressure and half-close. */
export class PassageSocket extends Duplex {
  readonly #streams: ByteStreams;
  readonly #received: AsyncIterator<Uint8Array>;
  readonly #abort: () => void;
  #isReading = false;

  constructor(streams: ByteStreams, abort: () => void) {
    super({ allowHalfOpen: true });
    this.#streams = streams;
    this.#received = streams.received[Symbol.asyncIterator]();
    this.#abort = abort;
  }

  override _read(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    this.#received.next().then(
      (next) => {
        this.#isReading = false;
        this.push(next.done === true ? null : next.value);
      },
      (error: unknown) => this.destroy(error as Error),
    );
  }

  override _write(chunk: Buffer, _encoding: string, done: (error?: Error | null) => void): void {
    this.#send(chunk).then(
      () => done(),
      (error: unknown) => done(error as Error),
    );
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#streams.finish().then(
      () => done(),
      (error: unknown) => done(error as Error),
    );
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#abort();
    done(error);
  }

  async #send(chunk: Buffer): Promise<void> {
    for (let at = 0; at < chunk.length; at += MAX_CHUNK_BYTES) {
      await this.#streams.send(chunk.subarray(at, at + MAX_CHUNK_BYTES));
    }
  }
}
