import type { Clock } from "../../system/clock.ts";

/** Size of the affinity table. The least recently used client is evicted. */
const MAX_CLIENTS = 65_536;

interface Affinity {
  readonly backend: string;
  readonly untilMs: number;
}

/** Picks a backend for each connection: round robin, with optional client affinity. */
export class BackendPicker {
  readonly #clock: Clock;
  /** Ordered from least to most recently used. */
  readonly #affinities = new Map<string, Affinity>();
  #nextIndex = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns undefined if there are no backends. Each connection extends the client's affinity by
   * `affinitySeconds`.
   */
  pick(client: string, backends: readonly string[], affinitySeconds: number): string | undefined {
    const target =
      this.#stickyBackend(client, backends) ?? backends[this.#nextIndex++ % backends.length];
    this.#affinities.delete(client);
    if (affinitySeconds === 0 || target === undefined) return target;
    const untilMs = this.#clock.monotonicMs() + affinitySeconds * 1_000;
    this.#affinities.set(client, { backend: target, untilMs });
    const [oldest] = this.#affinities.keys();
    if (this.#affinities.size > MAX_CLIENTS && oldest !== undefined)
      this.#affinities.delete(oldest);
    return target;
  }

  /** Clears a client's affinity after its backend has failed. */
  forget(client: string): void {
    this.#affinities.delete(client);
  }

  #stickyBackend(client: string, backends: readonly string[]): string | undefined {
    const affinity = this.#affinities.get(client);
    if (affinity === undefined || affinity.untilMs < this.#clock.monotonicMs()) return undefined;
    return backends.includes(affinity.backend) ? affinity.backend : undefined;
  }
}
