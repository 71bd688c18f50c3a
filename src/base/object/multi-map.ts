/** Maps each name to a set of keys. Empty sets are deleted. */
export class MultiMap<Key = string> {
  readonly #groups = new Map<string, Set<Key>>();

  add(name: string, key: Key): void {
    const group = this.#groups.get(name);
    if (group === undefined) this.#groups.set(name, new Set([key]));
    else group.add(key);
  }

  delete(name: string, key: Key): void {
    const group = this.#groups.get(name);
    group?.delete(key);
    if (group?.size === 0) this.#groups.delete(name);
  }

  get(name: string): ReadonlySet<Key> {
    return this.#groups.get(name) ?? NONE;
  }

  has(name: string): boolean {
    return this.#groups.has(name);
  }

  get size(): number {
    return this.#groups.size;
  }
}

const NONE: ReadonlySet<never> = new Set();
