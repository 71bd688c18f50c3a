/** With `CHUNK_BYTES` each, a batch stays below the server's limit for a request. */
const FRAMES_PER_WRITE = 128;

/** Writes one batch, and calls `onWritten` once HTTP/2 flow control has let it through. */
export type WriteBatch<Frame> = (frames: readonly Frame[], onWritten: () => void) => void;

/** Writes frames in order, one batch at a time. Frames that arrive during a write share the next. */
export class Outbox<Frame> {
  readonly #write: WriteBatch<Frame>;
  #queue: { readonly frame: Frame; readonly onWritten: (() => void) | undefined }[] = [];
  #isBusy = false;

  constructor(write: WriteBatch<Frame>) {
    this.#write = write;
  }

  get length(): number {
    return this.#queue.length;
  }

  /** `onWritten` may never be called if the stream breaks. */
  add(frame: Frame, onWritten?: () => void): void {
    this.#queue.push({ frame, onWritten });
    if (this.#isBusy) return;
    this.#isBusy = true;
    process.nextTick(() => this.#writeNext());
  }

  #writeNext(): void {
    const batch = this.#queue.splice(0, FRAMES_PER_WRITE);
    this.#isBusy = batch.length > 0;
    if (!this.#isBusy) return;
    this.#write(
      batch.map(({ frame }) => frame),
      () => {
        for (const { onWritten } of batch) onWritten?.();
        this.#writeNext();
      },
    );
  }
}
