import { setImmediate } from "node:timers/promises";
import { MAX_FRAMES } from "./protocol.ts";

/** A batch is closed at this size, which keeps it below the server's limit for a request. */
const BATCH_BYTES = 256 << 10;

/** Writes one batch, and calls `onWritten` once HTTP/2 flow control has let it through. */
export type WriteBatch<Frame> = (frames: readonly Frame[], onWritten: () => void) => void;

/** Writes frames in order, one batch at a time. Frames that arrive during a write share the next. */
export class Outbox<Frame> {
  readonly #write: WriteBatch<Frame>;
  readonly #bytesOf: (frame: Frame) => number;
  /** Each frame with its callback. */
  readonly #queue = new Map<Frame, (() => void) | undefined>();
  #isBusy = true;

  constructor(write: WriteBatch<Frame>, bytesOf: (frame: Frame) => number) {
    this.#write = write;
    this.#bytesOf = bytesOf;
  }

  get length(): number {
    return this.#queue.size;
  }

  /** Starts writing. Call it once. */
  open(): void {
    this.#writeNext();
  }

  /** `onWritten` may never be called if the stream breaks. */
  add(frame: Frame, onWritten?: () => void): void {
    this.#queue.set(frame, onWritten);
    if (this.#isBusy) return;
    this.#isBusy = true;
    void setImmediate().then(() => this.#writeNext()); // Collects the frames of this turn.
  }

  /** Returns false if the frame has already been passed to `write`. */
  withdraw(frame: Frame): boolean {
    return this.#queue.delete(frame);
  }

  #writeNext(): void {
    const frames: Frame[] = [];
    const callbacks: (() => void)[] = [];
    let bytes = 0;
    for (const [frame, onWritten] of this.#queue) {
      this.#queue.delete(frame);
      if (onWritten) callbacks.push(onWritten);
      bytes += this.#bytesOf(frame);
      if (frames.push(frame) === MAX_FRAMES || bytes >= BATCH_BYTES) break;
    }
    this.#isBusy = frames.length > 0;
    if (!this.#isBusy) return;
    this.#write(frames, () => {
      for (const onWritten of callbacks) onWritten();
      this.#writeNext();
    });
  }
}
