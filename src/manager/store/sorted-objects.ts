export interface Identified {
  readonly id: string;
}

/** Orders by id, independent of locale. */
export function byId(left: Identified, right: Identified): number {
  return left.id < right.id ? -1 : left.id > right.id ? 1 : 0;
}

/**
 * Map of objects by id, with a sorted list that is built lazily and cached until the next change.
 */
export class SortedObjects<T extends Identified> {
  readonly #objects = new Map<string, T>();
  #list: readonly T[] | undefined;
  /** Sorted ids as of the last `list()` call. */
  #order: string[] = [];
  #added: string[] = [];
  #removedCount = 0;
  /** One-entry cache: validating and applying a change looks up the same object repeatedly. */
  #last: T | undefined;

  get size(): number {
    return this.#objects.size;
  }

  get(id: string): T | undefined {
    if (this.#last?.id === id) return this.#last;
    const object = this.#objects.get(id);
    if (object !== undefined) this.#last = object;
    return object;
  }

  put(object: T): void {
    const sizeBefore = this.#objects.size;
    this.#objects.set(object.id, object);
    if (this.#objects.size > sizeBefore) this.#added.push(object.id);
    this.#last = object;
    this.#list = undefined;
  }

  delete(id: string): void {
    if (!this.#objects.delete(id)) return;
    this.#removedCount++;
    this.#last = undefined;
    this.#list = undefined;
  }

  /** Returns the objects sorted by id. Later changes do not modify the returned array. */
  list(): readonly T[] {
    this.#list ??= this.#makeList();
    return this.#list;
  }

  #makeList(): readonly T[] {
    if (this.#removedCount > 0 || this.#added.length > 0) {
      // TimSort is fast on a sorted run followed by a few new items.
      const ids = this.#added.length > 0 ? [...this.#order, ...this.#added] : this.#order;
      if (this.#added.length > 0) ids.sort(compareText);
      this.#order = this.#removedCount > 0 ? ids.filter(this.#isFirstPresent()) : ids;
      this.#added = [];
      this.#removedCount = 0;
    }
    const list: T[] = [];
    for (const id of this.#order) {
      const object = this.#objects.get(id);
      if (object) list.push(object);
    }
    return list;
  }

  /** Also drops duplicates: an id that was removed and re-added appears twice. */
  #isFirstPresent(): (id: string, index: number, ids: readonly string[]) => boolean {
    return (id, index, ids) => id !== ids[index - 1] && this.#objects.has(id);
  }
}

function compareText(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
