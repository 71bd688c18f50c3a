import type { IndexName, KeysOf } from "./schema.ts";
import { SortedObjects, byId, type Identified } from "./sorted-objects.ts";

/** A secondary index of a table. */
export interface TableIndex<T> {
  readonly name: IndexName;
  /** Returns the matching objects, sorted by id. */
  list(key: string): readonly T[];
  /** Indexes `object`, replacing its `previous` version. */
  put(object: T, previous: T | undefined): void;
  delete(object: T): void;
}

const EMPTY: readonly never[] = Object.freeze([]);
/** Scanning is faster than building a set for few keys, but quadratic for a range of ports. */
const MAX_SCANNED_KEYS = 16;

/** Index for keys with many objects. Caches each key's list until one of its objects changes. */
export class WideIndex<T extends Identified> implements TableIndex<T> {
  readonly name: IndexName;
  readonly #keysOf: KeysOf<T>;
  readonly #buckets = new Map<string, SortedObjects<T>>();

  constructor(name: IndexName, keysOf: KeysOf<T>) {
    this.name = name;
    this.#keysOf = keysOf;
  }

  list(key: string): readonly T[] {
    return this.#buckets.get(key)?.list() ?? EMPTY;
  }

  put(object: T, previous: T | undefined): void {
    const keys = this.#keysOf(object);
    if (previous) {
      const keySet = keys.length > MAX_SCANNED_KEYS ? new Set(keys) : undefined;
      for (const key of this.#keysOf(previous)) {
        if (!(keySet?.has(key) ?? keys.includes(key))) this.#remove(key, object.id);
      }
    }
    for (const key of keys) this.#bucketOf(key).put(object);
  }

  delete(object: T): void {
    for (const key of this.#keysOf(object)) this.#remove(key, object.id);
  }

  #bucketOf(key: string): SortedObjects<T> {
    const found = this.#buckets.get(key);
    if (found) return found;
    const bucket = new SortedObjects<T>();
    this.#buckets.set(key, bucket);
    return bucket;
  }

  #remove(key: string, id: string): void {
    const bucket = this.#buckets.get(key);
    bucket?.delete(id);
    if (bucket?.size === 0) this.#buckets.delete(key);
  }
}

/**
 * Index for keys with few objects. Stores only ids, because a map per key would dominate both
 * memory and update time.
 */
export class NarrowIndex<T extends Identified> implements TableIndex<T> {
  readonly name: IndexName;
  readonly #keysOf: KeysOf<T>;
  readonly #isSameKey: (left: T, right: T) => boolean;
  readonly #get: (id: string) => T | undefined;
  readonly #ids = new Map<string, string | readonly string[]>();

  /** `isSameKey` is a fast path that avoids building keys on updates. */
  constructor(
    name: IndexName,
    keysOf: KeysOf<T>,
    isSameKey: (left: T, right: T) => boolean,
    get: (id: string) => T | undefined,
  ) {
    this.name = name;
    this.#keysOf = keysOf;
    this.#isSameKey = isSameKey;
    this.#get = get;
  }

  list(key: string): readonly T[] {
    const ids = this.#ids.get(key);
    if (ids === undefined) return EMPTY;
    const objects = listOf(ids)
      .map((id) => this.#get(id))
      .filter((object) => object !== undefined);
    return objects.length > 1 ? objects.sort(byId) : objects;
  }

  put(object: T, previous: T | undefined): void {
    if (previous) {
      if (this.#isSameKey(previous, object)) return;
      this.delete(previous);
    }
    for (const key of this.#keysOf(object)) {
      const ids = this.#ids.get(key);
      this.#ids.set(key, ids === undefined ? object.id : [...listOf(ids), object.id]);
    }
  }

  delete(object: T): void {
    const { id } = object;
    for (const key of this.#keysOf(object)) {
      const left = listOf(this.#ids.get(key) ?? EMPTY).filter((other) => other !== id);
      const [only] = left;
      if (only === undefined) this.#ids.delete(key);
      else this.#ids.set(key, left.length === 1 ? only : left);
    }
  }
}

function listOf(ids: string | readonly string[]): readonly string[] {
  return typeof ids === "string" ? [ids] : ids;
}
