import { Semaphore } from "../../../src/system/async/semaphore.ts";

export class Gate {
  readonly #semaphore: Semaphore;

  constructor(permits: number) {
    this.#semaphore = new Semaphore(permits);
  }

  run<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    return this.#semaphore.run(signal, work);
  }
}
