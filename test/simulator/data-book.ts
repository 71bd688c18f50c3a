import { assert } from "../../src/base/assert.ts";
import { deepEqual } from "../../src/base/object/deep-equal.ts";
import type { ReadTx } from "../../src/manager/store/store.ts";
import { find } from "./checkers/data.ts";

/** Records the clients' writes of secrets and configs, keyed by `secret/ID` or `config/ID`. */
export class DataBook {
  readonly #created = new Map<string, Uint8Array>();
  readonly #removalRequested = new Set<string>();
  readonly #removed = new Set<string>();
  #count = 0;

  /** Returns a sequence number that makes each object's data unique. */
  next(): number {
    return ++this.#count;
  }

  created(name: string, data: Uint8Array): void {
    this.#created.set(name, data);
  }

  /** Records a removal request. Until it is acknowledged, the object may or may not exist. */
  removing(name: string): void {
    this.#removalRequested.add(name);
  }

  removed(name: string): void {
    this.#removed.add(name);
  }

  /** Checks the acknowledged writes against the store of a stable leader. */
  check(tx: ReadTx): void {
    for (const [name, data] of this.#created) {
      const stored = find(tx, name);
      if (this.#removed.has(name))
        assert(stored === undefined, `${name} was removed but still exists`);
      else if (!this.#removalRequested.has(name))
        assert(deepEqual(stored, data), `${name} is missing or has changed`);
    }
  }
}
