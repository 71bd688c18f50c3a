import { unlessAborted } from "../../system/async/deadline.ts";

/**
 * Runs a session's loop that reads the host. A read of a hung disk cannot be cancelled, and must not
 * delay the next session. Only that session's loop waits for it, so that it blocks no further thread.
 */
export class HostReader {
  #finished: Promise<unknown> = Promise.resolve();

  /** Resolves as soon as `signal` aborts. */
  async run(loop: () => Promise<void>, signal: AbortSignal): Promise<void> {
    try {
      await unlessAborted(this.#finished, signal);
      const running = loop();
      this.#finished = running.catch(() => undefined);
      await unlessAborted(running, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }
}
