import type { Clock } from "../../system/clock.ts";

/** Clients that are remembered at once; who has not called for longest is forgotten. */
const MAX_CLIENTS = 65_536;

interface Affinity {
  readonly backend: string;
  readonly untilMs: number;
}

/** Which of several tasks the next connection goes to: each in turn, or one for each client. */
export class BackendPicker {
  readonly #clock: Clock;
  /** In the order in which they have called last. */
  readonly #affinities = new Map<string, Affinity>();
  #nextIndex = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Undefined where there is none. A client keeps to its task for so long after each connection. */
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

  /** What the client kept to does not answer. */
  forget(client: string): void {
    this.#affinities.delete(client);
  }

  #stickyBackend(client: string, backends: readonly string[]): string | undefined {
    const affinity = this.#affinities.get(client);
    if (affinity === undefined || affinity.untilMs < this.#clock.monotonicMs()) return undefined;
    return backends.includes(affinity.backend) ? affinity.backend : undefined;
  }
}
