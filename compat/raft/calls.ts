import { WaitGroup } from "../../src/system/async/wait-group.ts";
import type { Clock } from "../../src/system/clock.ts";

export class Calls {
  readonly #group = new WaitGroup();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get ended(): boolean {
    return this.#group.aborted;
  }

  run<T>(ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.#group.run(this.#clock, ms, work);
  }

  end(): void {
    this.#group.abort();
  }
}
