import type { OperationalError } from "../../../src/base/errors.ts";
import type { Proposer } from "../../../src/manager/replicated-store/raft-seam.ts";
import type { ReplicatedStore } from "../../../src/manager/replicated-store/replicated-store.ts";

/**
 * In-memory stand-in for Raft that applies the first store's proposals to all stores in order. Set
 * `hold` to delay proposals until `release`, or `fail` to reject them.
 */
export class LocalRaft implements Proposer {
  readonly entries: Uint8Array[] = [];
  readonly #stores: readonly ReplicatedStore[];
  #index: number;
  #held: (() => void)[] = [];
  hold = false;
  /** False while a new leader has entries to apply. */
  leading = true;
  /** Benchmarks override this to simulate commit latency. */
  commit: () => Promise<void> = () => Promise.resolve();
  fail: OperationalError | undefined;

  constructor(stores: readonly ReplicatedStore[], firstIndex = 10) {
    this.#stores = stores;
    this.#index = firstIndex;
    stores[0]?.connect(this, new AbortController().signal);
  }

  async propose(data: Uint8Array, local: unknown): Promise<number> {
    await this.commit();
    if (this.hold) await new Promise<void>((resolve) => this.#held.push(resolve));
    if (this.fail) throw this.fail;
    return this.append(data, local);
  }

  get catchingUp(): boolean {
    return !this.leading;
  }

  get heldCount(): number {
    return this.#held.length;
  }

  release(): void {
    const held = this.#held;
    this.#held = [];
    for (const resolve of held) resolve();
  }

  /** Commits an entry, as if any member had proposed it. */
  append(data: Uint8Array, local?: unknown): number {
    const index = ++this.#index;
    this.entries.push(data);
    this.#stores.forEach((store, at) => store.apply(index, data, at === 0 ? local : undefined));
    return index;
  }
}
