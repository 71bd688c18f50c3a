import {
  makeVolumeChunk,
  type DirectFrame,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import { BoundedQueue } from "../../../system/async/bounded-queue.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Clock } from "../../../system/clock.ts";
import { WINDOW_BYTES, sizeOf, type LinkEnd, type LinkStart } from "./link-end.ts";

/** Data that waits this long for any acknowledgement takes the relay. The leader's limits are far longer. */
const STALL_MS = 3_000;
/** Each stall sends up to a window twice, so the link is given up after this many. */
const MAX_STALLS = 3;

type Replies = AsyncGenerator<Partial<VolumeReply>>;

/** The source's end of a direct link. It keeps each chunk until the target has acknowledged it. */
export class DirectSender implements LinkEnd {
  directBytes = 0;
  relayedBytes = 0;
  readonly #clock: Clock;
  readonly #start: LinkStart;
  readonly #outbox = new BoundedQueue({ capacity: WINDOW_BYTES, sizeOf });
  readonly #changed = new Wake();
  /** Frames that the leader's stream does not account for yet. */
  readonly #pending: DirectFrame[] = [];
  #pendingSize = 0;
  #sentOffset = 0;
  #ackedOffset = 0;
  #progressMs = 0;
  #stalls = 0;

  constructor(clock: Clock, start: LinkStart) {
    this.#clock = clock;
    this.#start = start;
  }

  /** True if the link was tried, and has delivered nothing. */
  get isUnreachable(): boolean {
    return this.#stalls > 0 && this.#ackedOffset === 0;
  }

  frames(signal: AbortSignal): AsyncIterable<DirectFrame> {
    return this.#outbox.read(signal);
  }

  async accept({ offset }: DirectFrame): Promise<void> {
    if (offset <= this.#ackedOffset) return;
    [this.#ackedOffset, this.#progressMs] = [offset, this.#clock.monotonicMs()];
    this.#changed.set();
  }

  close(): void {
    this.#outbox.discard();
    this.#changed.set();
  }

  /** Yields the replies for the leader, with only a count for the data that the target already has. */
  async *divert(replies: AsyncIterable<Partial<VolumeReply>>, signal: AbortSignal): Replies {
    let offset = 0;
    for await (const reply of replies) {
      const data = reply.chunk?.data ?? new Uint8Array();
      if (data.length > 0 && offset >= this.#start.afterBytes && this.#isUsable) {
        this.#send({ offset, data, inflatedBytes: 0 });
        yield* this.#settle(WINDOW_BYTES, signal);
      } else {
        yield* this.#settle(0, signal);
        this.relayedBytes += data.length;
        yield reply;
      }
      offset += data.length;
    }
    yield* this.#settle(0, signal);
  }

  /** After a stall, the link must first deliver its backlog. */
  get #isUsable(): boolean {
    if (this.#outbox.ended) return false;
    return this.#pending.length > 0 || this.#ackedOffset >= this.#sentOffset;
  }

  #send(frame: DirectFrame): void {
    this.#start.connect();
    if (this.#ackedOffset >= this.#sentOffset) this.#progressMs = this.#clock.monotonicMs();
    this.#pending.push(frame);
    this.#pendingSize += sizeOf(frame);
    this.#sentOffset = frame.offset + frame.data.length;
    this.#outbox.push([frame]);
  }

  /** Returns once the pending frames have at most this size. */
  async *#settle(maxSize: number, signal: AbortSignal): Replies {
    while (this.#pending.length > 0) {
      signal.throwIfAborted();
      const directBytes = this.#takeUpTo(this.#ackedOffset).reduce(
        (sum, { data }) => sum + data.length,
        0,
      );
      const ms = this.#progressMs + STALL_MS - this.#clock.monotonicMs();
      this.directBytes += directBytes;
      if (directBytes > 0) yield { chunk: makeVolumeChunk({ directBytes }) };
      else if (ms <= 0 || this.#outbox.ended) yield* this.#relayPending();
      else if (this.#pendingSize <= maxSize) return;
      else await this.#changed.wait(signal, { clock: this.#clock, ms: Math.ceil(ms) });
    }
  }

  *#relayPending(): Generator<Partial<VolumeReply>> {
    if (++this.#stalls >= MAX_STALLS) this.close();
    for (const { data } of this.#takeUpTo(Infinity)) {
      this.relayedBytes += data.length;
      yield { chunk: makeVolumeChunk({ data }) };
    }
  }

  #takeUpTo(end: number): readonly DirectFrame[] {
    const count = this.#pending.findLastIndex(({ offset }) => offset < end) + 1;
    const frames = this.#pending.splice(0, count);
    for (const frame of frames) this.#pendingSize -= sizeOf(frame);
    return frames;
  }
}
