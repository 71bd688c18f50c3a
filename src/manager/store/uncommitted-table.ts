import type { IndexName, KeysOf, TableSchema } from "./schema.ts";
import { byId, type Identified } from "./sorted-objects.ts";
import type { TableReader } from "./table.ts";

/**
 * Copy-on-write view of a table. Stores only the changes; other reads fall through to the base
 * table.
 */
export class UncommittedTable<T extends Identified> implements TableReader<T> {
  readonly #base: TableReader<T>;
  readonly #indexes: readonly (readonly [name: string, keysOf: KeysOf<T>])[];
  /** Changed objects by id. Undefined marks a removal. */
  readonly #changed = new Map<string, T | undefined>();
  /** Ids of changed objects by `index/key`. Built lazily, because most batches use no index. */
  #indexed: Map<string, Set<string>> | undefined;
  #size: number;

  constructor(base: TableReader<T>, schema: TableSchema<T>) {
    this.#base = base;
    this.#indexes = Object.entries(schema);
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
    const ids = this.#index().get(`${index}/${key}`);
    const changed = [...(ids ?? [])].flatMap((id) => this.#changed.get(id) ?? []);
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
    for (const [index, keysOf] of this.#indexes) {
      if (before) {
        for (const key of keysOf(before)) this.#indexed.get(`${index}/${key}`)?.delete(id);
      }
      if (after) {
        for (const key of keysOf(after)) add(this.#indexed, `${index}/${key}`, id);
      }
    }
  }

  #index(): ReadonlyMap<string, ReadonlySet<string>> {
    if (this.#indexed !== undefined) return this.#indexed;
    const indexed = new Map<string, Set<string>>();
    for (const [id, object] of this.#changed) {
      if (object === undefined) continue;
      for (const [index, keysOf] of this.#indexes) {
        for (const key of keysOf(object)) add(indexed, `${index}/${key}`, id);
      }
    }
    this.#indexed = indexed;
    return indexed;
  }

  #merge(base: readonly T[], changed: readonly T[]): readonly T[] {
    if (this.#changed.size === 0) return base;
    const unchanged = base.filter(({ id }) => !this.#changed.has(id));
    if (changed.length === 0) return unchanged.length === base.length ? base : unchanged;
    return [...unchanged, ...changed].sort(byId);
  }
}

function add(indexed: Map<string, Set<string>>, key: string, id: string): void {
  const ids = indexed.get(key);
  if (ids) ids.add(id);
  else indexed.set(key, new Set([id]));
}
