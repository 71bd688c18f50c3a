import { OperationalError } from "../../base/errors.ts";

/** Runs operations one at a time, in call order. A failure does not affect later operations. */
export class SerialQueue {
  readonly #maxWaiting: number;
  #waiting = 0;
  #tail: Promise<void> | undefined;

  /** Calls beyond `maxWaiting` fail with `resourceExhausted`. */
  constructor(maxWaiting = Infinity) {
    this.#maxWaiting = maxWaiting;
  }

  get isBusy(): boolean {
    return this.#tail !== undefined;
  }

  /** Starts `work` synchronously if the queue is idle. Skips it if `signal` aborts while it waits. */
  run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    if (this.#waiting >= this.#maxWaiting) {
      return Promise.reject(new OperationalError("resourceExhausted", "Too many queued calls"));
    }
    this.#waiting++;
    const start = (): Promise<T> => {
      this.#waiting--;
      if (!signal?.aborted) return work();
      return Promise.reject(
        new OperationalError("cancelled", "Cancelled while queued", {
          cause: signal.reason,
        }),
      );
    };
    const result = this.#tail === undefined ? start() : this.#tail.then(start);
    const onSettled = (): void => {
      if (this.#tail === tail) this.#tail = undefined;
    };
    const tail = result.then(onSettled, onSettled);
    this.#tail = tail;
    return result;
  }

  /** Resolves when all operations queued so far have settled. */
  async idle(): Promise<void> {
    await this.#tail;
  }
}
