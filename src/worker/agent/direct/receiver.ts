import { OperationalError } from "../../../base/errors.ts";
import {
  makeDirectFrame,
  makeVolumeChunk,
  type DirectFrame,
  type VolumeChunk,
} from "../../../model/generated/types.ts";
import { Condition } from "../../../system/async/condition.ts";
import type { Clock } from "../../../system/clock.ts";
import { WINDOW_BYTES, sizeOf, type LinkEnd, type LinkStart } from "./link-end.ts";

/** Pause between acknowledgements, each of which costs the leader a message. */
const ACK_MS = 10;

/** The target's end of a direct link. It releases data only as the leader's stream accounts for it. */
export class DirectReceiver implements LinkEnd {
  readonly #clock: Clock;
  readonly #start: LinkStart;
  readonly #changed = new Condition();
  readonly #buffer: DirectFrame[] = [];
  #bufferSize = 0;
  #receivedOffset = 0;
  #readOffset = 0;
  #isClosed = false;

  constructor(clock: Clock, start: LinkStart) {
    this.#clock = clock;
    this.#start = start;
  }

  async *frames(signal: AbortSignal): AsyncGenerator<DirectFrame> {
    let offset = 0;
    const isDue = (): boolean => this.#isClosed || this.#receivedOffset > offset;
    for (;;) {
      await this.#changed.until(isDue, signal);
      if (this.#isClosed) return;
      offset = this.#receivedOffset;
      yield makeDirectFrame({ offset });
      await this.#clock.sleep(ACK_MS, signal);
    }
  }

  async accept(frame: DirectFrame, signal: AbortSignal): Promise<void> {
    await this.#changed.until(() => this.#isClosed || this.#bufferSize < WINDOW_BYTES, signal);
    if (this.#isClosed) throw new OperationalError("cancelled", "The command has ended");
    this.#buffer.push(frame);
    this.#bufferSize += sizeOf(frame);
    this.#receivedOffset = frame.offset + frame.data.length;
    this.#advance(0);
  }

  /** Acknowledged data stays readable. */
  close(): void {
    this.#isClosed = true;
    this.#changed.changed();
  }

  /** Yields the leader's chunks, with the link's data in place of each count. */
  async *merge(chunks: AsyncIterable<VolumeChunk>): AsyncGenerator<VolumeChunk> {
    this.#advance(0);
    for await (const chunk of chunks) {
      if (chunk.directBytes > 0) yield* this.#read(this.#readOffset + chunk.directBytes);
      else {
        this.#advance(chunk.data.length);
        yield chunk;
      }
    }
  }

  *#read(end: number): Generator<VolumeChunk> {
    while (this.#readOffset < end) {
      const { offset, data } = this.#buffer[0] ?? makeDirectFrame();
      if (offset !== this.#readOffset || data.length === 0 || offset + data.length > end)
        throw new OperationalError("unavailable", "a part of the data did not arrive: try again");
      this.#advance(data.length);
      yield makeVolumeChunk({ data });
    }
  }

  /** Also drops the frames whose data has come through the relay instead. */
  #advance(bytes: number): void {
    this.#readOffset += bytes;
    if (this.#readOffset >= this.#start.afterBytes) this.#start.connect();
    while (this.#buffer[0] && this.#buffer[0].offset < this.#readOffset) {
      this.#bufferSize -= sizeOf(this.#buffer[0]);
      this.#buffer.shift();
    }
    this.#changed.changed();
  }
}
