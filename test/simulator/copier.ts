import type { Clock } from "../../src/system/clock.ts";
import type { Request, SimVolumes } from "./volumes.ts";

/** Spends the virtual time of copies, in steps of a second. A copy of 0 bytes causes no event. */
export class Copier {
  readonly #volumes: SimVolumes;
  readonly #clock: Clock;
  readonly #request: Request;

  constructor(volumes: SimVolumes, clock: Clock, request: Request) {
    this.#volumes = volumes;
    this.#clock = clock;
    this.#request = request;
  }

  async copy(
    bytes: number,
    signal: AbortSignal,
    onProgress?: (copiedBytes: number) => void,
  ): Promise<void> {
    for await (const copiedBytes of this.#steps(bytes, signal)) onProgress?.(copiedBytes);
  }

  /** Yields a zero byte for each step, so that the stream shows progress. `textOf` drops them. */
  async *stream(bytes: number, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    for await (const _ of this.#steps(bytes, signal)) yield new Uint8Array(1);
  }

  async *#steps(bytes: number, signal: AbortSignal): AsyncGenerator<number> {
    for (let copiedBytes = 0; copiedBytes < bytes;) {
      const { bytesPerSecond } = this.#volumes;
      const stepBytes = Math.min(bytesPerSecond, bytes - copiedBytes);
      await this.#clock.sleep((1_000 * stepBytes) / bytesPerSecond, signal);
      // Only a request with a duration waits for a hung disk.
      await this.#request(signal, () => undefined, 1);
      yield (copiedBytes += stepBytes);
    }
  }
}

export async function textOf(stream: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks).toString().replaceAll("\0", "");
}
