import { notLeading } from "../../base/errors.ts";

/** The state that a service has only while its manager leads. */
export class TermState<T> {
  state: T | undefined;

  /** Throws `unavailable` unless `run` is active. */
  current(): T {
    if (this.state === undefined) throw notLeading();
    return this.state;
  }

  async run(
    state: T & { run(signal: AbortSignal): Promise<void> },
    signal: AbortSignal,
  ): Promise<void> {
    this.state = state;
    try {
      await state.run(signal);
    } finally {
      this.state = undefined;
    }
  }
}
