import { MultiMap } from "../../base/object/multi-map.ts";
import type { IndexName, TableSchema } from "./schema.ts";
import { byId, type Identified } from "./sorted-objects.ts";
import type { TableReader } from "./table.ts";

/** A binary search reads about this many objects. */
const SEARCH_COST = 16;

/**
 * Copy-on-write view of a table. Stores only the changes; other reads fall through to the base
 * table.
 */
export class UncommittedTable<T extends Identified> implements TableReader<T> {
  readonly #base: TableReader<T>;
  readonly #schema: TableSchema<T>;
  /** Changed objects by id. Undefined marks a removal. */
  readonly #changed = new Map<string, T | undefined>();
  /** Ids of changed objects by index and key. Each index is built on first use. */
  #indexed: Map<IndexName, MultiMap> | undefined;
  #size: number;

  constructor(base: TableReader<T>, schema: TableSchema<T>) {
    this.#base = base;
    this.#schema = schema;
    this.#size = base.size;
  }

  get size(): number {
    return this.#size;
  }

  get(id: string): T | undefined {
    return this.#changed.has(id) ? this.#changed.get(id) : this.#base.get(id);
  }

  all(): readonly T[] {
    const changed = [...this.#changed.values()].filter((object) => object !== undefined);
    return this.#merge(this.#base.all(), changed);
  }

  list(index: IndexName, key: string): readonly T[] {
    if (this.#changed.size === 0) return this.#base.list(index, key);
    const ids = this.#index(index).get(key);
    const changed = [...ids].flatMap((id) => this.#changed.get(id) ?? []);
    return this.#merge(this.#base.list(index, key), changed);
  }

  /** Stores the object, or removes it if undefined. Returns an undo function. */
  set(id: string, object: T | undefined): () => void {
    const wasChanged = this.#changed.has(id);
    const before = this.#changed.get(id);
    const sizeBefore = this.#size;
    this.#size += Number(object !== undefined) - Number(this.get(id) !== undefined);
    this.#replace(id, before, object);
    return () => {
      this.#replace(id, object, before);
      if (!wasChanged) this.#changed.delete(id);
      this.#size = sizeBefore;
    };
  }

  #replace(id: string, before: T | undefined, after: T | undefined): void {
    this.#changed.set(id, after);
    if (this.#indexed === undefined) return;
    for (const [index, ids] of this.#indexed) {
      for (const key of this.#keysOf(index, before)) ids.delete(key, id);
      for (const key of this.#keysOf(index, after)) ids.add(key, id);
    }
  }

  #keysOf(index: IndexName, object: T | undefined): readonly string[] {
    return (object && this.#schema[index]?.(object)) ?? [];
  }

  #index(index: IndexName): MultiMap {
    const existing = this.#indexed?.get(index);
    if (existing) return existing;
    const ids = new MultiMap();
    for (const [id, object] of this.#changed) {
      for (const key of this.#keysOf(index, object)) ids.add(key, id);
    }
    (this.#indexed ??= new Map()).set(index, ids);
    return ids;
  }

  #merge(base: readonly T[], changed: readonly T[]): readonly T[] {
    if (this.#changed.size === 0) return base;
    if (base.length > SEARCH_COST * this.#changed.size) return this.#mergeBySearch(base, changed);
    const unchanged = base.filter(({ id }) => !this.#changed.has(id));
    if (changed.length === 0) return unchanged.length === base.length ? base : unchanged;
    return [...unchanged, ...changed].sort(byId);
  }

  /** Copies the ranges between changed ids without reading their objects. */
  #mergeBySearch(base: readonly T[], changed: readonly T[]): readonly T[] {
    const matching = new Set(changed);
    const parts: (readonly T[])[] = [];
    let from = 0;
    for (const id of [...this.#changed.keys()].sort()) {
      const rank = rankOf(base, id, from);
      parts.push(base.slice(from, rank));
      from = base[rank]?.id === id ? rank + 1 : rank;
      const object = this.#changed.get(id);
      if (object && matching.has(object)) parts.push([object]);
    }
    return new Array<T>().concat(...parts, base.slice(from));
  }
}

/** Returns the first position at or after `from` whose id is not below `id`. */
function rankOf(sorted: readonly Identified[], id: string, from: number): number {
  let [low, high] = [from, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle]?.id ?? id) < id) low = middle + 1;
    else high = middle;
  }
  return low;
}
