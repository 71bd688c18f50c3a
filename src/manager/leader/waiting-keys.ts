import { MultiMap } from "../../base/object/multi-map.ts";

/** FIFO queues of keys, one for each resource that they wait for. */
export class WaitingKeys {
  readonly #keys = new MultiMap();
  readonly #resources = new Map<string, readonly string[]>();

  /** Moves the key to the back of the queue of each resource. */
  add(key: string, resources: readonly string[]): void {
    this.delete(key);
    this.#resources.set(key, resources);
    for (const resource of resources) this.#keys.add(resource, key);
  }

  delete(key: string): void {
    for (const resource of this.#resources.get(key) ?? []) this.#keys.delete(resource, key);
    this.#resources.delete(key);
  }

  /** Yields the first `limit` keys waiting for the resource, without removing them. */
  *next(resource: string, limit: number): Iterable<string> {
    let count = 0;
    for (const key of this.#keys.get(resource)) {
      if (count++ === limit) return;
      yield key;
    }
  }
}
