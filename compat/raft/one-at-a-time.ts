import { SerialQueue } from "../../src/system/async/serial-queue.ts";

export class OneAtATime {
  readonly #queue = new SerialQueue(64);

  async run<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    return this.#queue.run(work, signal);
  }
}
