import { must } from "../../base/assert.ts";

export interface Identified {
  readonly id: string;
}

/** Orders by id, independent of locale. */
export function byId(left: Identified, right: Identified): number {
  return left.id < right.id ? -1 : left.id > right.id ? 1 : 0;
}

/** Sorting this many ids takes about a millisecond, so no later `list()` has a long sort to do. */
const MAX_UNSORTED = 512;
/** Empty positions are reused once they outnumber the objects by this many. */
const SPARE_POSITIONS = 16;

/**
 * Map of objects by id, with a sorted list that is built lazily and cached until the next change.
 * An object keeps its position in `#objects`, so that an update does not touch the order.
 */
export class SortedObjects<T extends Identified> {
  readonly #positions = new Map<string, number>();
  readonly #objects: (T | undefined)[] = [];
  #list: readonly T[] | undefined;
  /** Positions in the order of their ids, as of the last `#sort()`. */
  #order: number[] = [];
  #added: number[] = [];
  /** Positions that are empty and in neither `#order` nor `#added`. */
  readonly #free: number[] = [];
  #removedCount = 0;
  /** One-entry cache: validating and applying a change looks up the same object repeatedly. */
  #last: T | undefined;

  get size(): number {
    return this.#positions.size;
  }

  get(id: string): T | undefined {
    if (this.#last?.id === id) return this.#last;
    const position = this.#positions.get(id);
    if (position === undefined) return undefined;
    this.#last = this.#objects[position];
    return this.#last;
  }

  put(object: T): void {
    let position = this.#positions.get(object.id);
    if (position === undefined) {
      const isSparse = this.#removedCount > this.size + SPARE_POSITIONS;
      if (isSparse || this.#added.length >= MAX_UNSORTED) this.#sort();
      position = this.#free.pop() ?? this.#objects.length;
      this.#positions.set(object.id, position);
      this.#added.push(position);
    }
    this.#objects[position] = object;
    this.#last = object;
    this.#list = undefined;
  }

  delete(id: string): void {
    const position = this.#positions.get(id);
    if (position === undefined) return;
    this.#positions.delete(id);
    this.#objects[position] = undefined;
    this.#removedCount++;
    this.#last = undefined;
    this.#list = undefined;
  }

  /** Returns the objects sorted by id. Later changes do not modify the returned array. */
  list(): readonly T[] {
    if (this.#list) return this.#list;
    this.#sort();
    // `map` would read every object to choose the array's representation, which is ten times slower.
    const list = this.#objects.slice(0, this.#order.length);
    for (let rank = 0; rank < list.length; rank++) list[rank] = this.#at(this.#order[rank] ?? 0);
    this.#list = list as T[]; // Every element has been overwritten.
    return this.#list;
  }

  #at(position: number): T {
    return must(this.#objects[position], "SortedObjects: the position is empty");
  }

  /** Merges `#added` into `#order` from the back. Compares ids only in binary searches. */
  #sort(): void {
    if (this.#removedCount > 0) this.#freeRemoved();
    if (this.#added.length === 0) return;
    const added = this.#added.sort((left, right) => byId(this.#at(right), this.#at(left)));
    const order = this.#order;
    let from = order.length;
    let to = order.push(...added);
    for (const position of added) {
      const rank = this.#rankOf(this.#at(position).id, from);
      while (from > rank) order[--to] = order[--from] ?? 0;
      order[--to] = position;
    }
    this.#added = [];
  }

  /** Counts the lower ids among the first `end` of `#order`. */
  #rankOf(id: string, end: number): number {
    let [low, high] = [0, end];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#at(this.#order[middle] ?? 0).id < id) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #freeRemoved(): void {
    const keepOrFree = (position: number): boolean => {
      const isOccupied = this.#objects[position] !== undefined;
      if (!isOccupied) this.#free.push(position);
      return isOccupied;
    };
    this.#order = this.#order.filter(keepOrFree);
    this.#added = this.#added.filter(keepOrFree);
    this.#removedCount = 0;
  }
}
