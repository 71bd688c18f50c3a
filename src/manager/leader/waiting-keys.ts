/** Keys that wait for something to become free, by what they wait for; the longest waiting first. */
export class WaitingKeys {
  readonly #keys = new Map<string, Set<string>>();
  readonly #resources = new Map<string, readonly string[]>();

  /** Waits, as the last, for any of the needs. */
  add(key: string, resources: readonly string[]): void {
    this.delete(key);
    this.#resources.set(key, resources);
    for (const resource of resources) {
      const keys = this.#keys.get(resource) ?? new Set<string>();
      this.#keys.set(resource, keys.add(key));
    }
  }

  delete(key: string): void {
    for (const resource of this.#resources.get(key) ?? []) {
      const keys = this.#keys.get(resource);
      keys?.delete(key);
      if (keys?.size === 0) this.#keys.delete(resource);
    }
    this.#resources.delete(key);
  }

  /** The first `most` of those that wait for it. */
  *next(resource: string, limit: number): Iterable<string> {
    let count = 0;
    for (const key of this.#keys.get(resource) ?? []) {
      if (count++ === limit) return;
      yield key;
    }
  }
}
