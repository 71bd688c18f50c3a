/**
 * A concurrency limit shared fairly among clients. A client may take a slot only while it holds
 * fewer than are free. One greedy client gets at most half of the slots, two get a third each, and
 * so on, which leaves slots for the others.
 * Source: Choudhury and Hahne, Dynamic queue length thresholds for shared-memory packet switches,
 * 1998.
 */
export class FairSlots {
  #free: number;
  readonly #countByClient = new Map<string, number>();

  constructor(slots: number) {
    this.#free = slots;
  }

  /**
   * Takes a slot, which the caller must release. Returns false if `client` has used up its share.
   */
  take(client: string): boolean {
    const count = this.#countByClient.get(client) ?? 0;
    if (count >= this.#free) return false;
    this.#countByClient.set(client, count + 1);
    this.#free--;
    return true;
  }

  release(client: string): void {
    const count = this.#countByClient.get(client) ?? 0;
    if (count === 0) return;
    if (count === 1) this.#countByClient.delete(client);
    else this.#countByClient.set(client, count - 1);
    this.#free++;
  }
}
