import type { Storage } from "../../../system/storage/storage.ts";
import type { Endpoint } from "../../engine/standalone/container-endpoints.ts";

/** An endpoint that is being replaced. */
export interface Replacement {
  readonly previous: Endpoint;
  /** Network name of the new endpoint. `previous` may use an id instead. */
  readonly network: string;
}

const PREFIX = "endpoint/";
/** Exclusive end of the key range: "0" follows "/" in ASCII. */
const END = "endpoint0";

/**
 * Undo log with at most one entry per container. Between a disconnect and the following connect, it
 * holds the only copy of the user's network, aliases and fixed addresses.
 */
export class EndpointJournal {
  readonly #storage: Storage;
  readonly #entries = new Map<string, Replacement>();

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  /** By container id. */
  get entries(): ReadonlyMap<string, Replacement> {
    return this.#entries;
  }

  async load(): Promise<void> {
    for await (const [key, value] of this.#storage.range({ gte: PREFIX, lt: END })) {
      const entry = JSON.parse(new TextDecoder().decode(value)) as Replacement;
      this.#entries.set(key.slice(PREFIX.length), entry);
    }
  }

  async put(id: string, entry: Replacement): Promise<void> {
    const value = new TextEncoder().encode(JSON.stringify(entry));
    await this.#storage.batch([{ type: "put", key: PREFIX + id, value }], { sync: true });
    this.#entries.set(id, entry);
  }

  /** Synced, because a stale entry would undo a later disconnect. */
  async remove(id: string): Promise<void> {
    if (!this.#entries.has(id)) return;
    await this.#storage.batch([{ type: "del", key: PREFIX + id }], { sync: true });
    this.#entries.delete(id);
  }
}
