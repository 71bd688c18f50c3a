/** Work that was started and not awaited on the spot; whoever owns it awaits all of it at the end. */
export class WaitGroup {
  readonly #running = new Set<Promise<void>>();
  readonly #onError: (error: unknown) => void;

  /** `onError` is called with errors that `start` does not expect. */
  constructor(onError: (error: unknown) => void) {
    this.#onError = onError;
  }

  /** `work` must not reject: it handles its own failures. */
  start(work: Promise<void>): void {
    const handled = work.catch(this.#onError);
    this.#running.add(handled);
    void handled.then(() => this.#running.delete(handled));
  }

  /** Resolves when everything that was started has ended. */
  async settled(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running);
  }
}
