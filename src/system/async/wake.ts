/** Wakes one waiting loop. A wake-up is remembered until the next wait; several count as one. */
export class Wake {
  #set = false;
  #resolve: (() => void) | undefined;

  /** Ends the current wait, or the next one if the loop is busy. */
  set(): void {
    this.#set = true;
    this.#resolve?.();
  }

  /** Resolves after `set`, or when `signal` aborts. Hot loops omit `signal` to save a listener. */
  async wait(signal?: AbortSignal): Promise<void> {
    if (!this.#set && !signal?.aborted) {
      await new Promise<void>((resolve) => {
        const done = (): void => {
          signal?.removeEventListener("abort", done);
          this.#resolve = undefined;
          resolve();
        };
        this.#resolve = done;
        signal?.addEventListener("abort", done, { once: true });
      });
    }
    this.#set = false;
  }
}
