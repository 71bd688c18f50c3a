import { must } from "../../base/assert.ts";
import { memoize } from "../../base/object/memoize.ts";
import {
  makeAnnotations,
  makeExtension,
  makeResource,
  type Extension,
  type Resource,
  type StoreSnapshot,
} from "../../model/generated/types.ts";
import { timestampMs } from "../../model/time.ts";
import type { Codec } from "../../system/rpc.ts";
import type { Change, ReadTx, WriteTx } from "../store/store.ts";

/** A transaction, or the objects of a backup. */
export interface ResourceReader {
  readonly resources: Pick<ReadTx["resources"], "get">;
}

/**
 * A kind of Skein's own state, stored in Swarm's `Resource` objects. Older managers and Docker's
 * replicate these without reading the payload, whereas they cannot decode a new kind of object.
 */
export class ResourceKind<T> {
  readonly #kind: string;
  readonly #codec: Codec<T>;
  readonly #decode = memoize(({ value }: { readonly value: Uint8Array }): T =>
    this.#codec.decode(value),
  );

  /** `kind` is the full name of the payload's protobuf message. */
  constructor(kind: string, codec: Codec<T>) {
    this.#kind = kind;
    this.#codec = codec;
  }

  get(tx: ResourceReader, key: string): T | undefined {
    const payload = tx.resources.get(this.#idOf(key))?.payload;
    return payload && this.#decode(payload);
  }

  /** Returns 0 if there is no such resource. */
  createdMs(tx: ResourceReader, key: string): number {
    return timestampMs(tx.resources.get(this.#idOf(key))?.meta.createdAt);
  }

  /** Reads the resources of all kinds, unless this kind has never been written. */
  keys(tx: ReadTx): readonly string[] {
    if (!tx.extensions.byName(this.#kind)) return [];
    const start = this.#idOf("").length;
    return tx.resources
      .all()
      .flatMap(({ id, kind }) => (kind === this.#kind ? id.slice(start) : []));
  }

  /** Decodes the resources of this kind in a list from the Control API. */
  valuesIn(resources: readonly Resource[]): readonly T[] {
    return resources.flatMap(({ kind, payload }) =>
      kind === this.#kind && payload ? [this.#codec.decode(payload.value)] : [],
    );
  }

  /** Returns the resources of a backup, with those of this kind changed. */
  mapIn(resources: readonly Resource[], change: (value: T) => T): readonly Resource[] {
    return resources.map((each) => {
      if (each.kind !== this.#kind || !each.payload) return each;
      const value = this.#codec.encode(change(this.#codec.decode(each.payload.value)));
      return { ...each, payload: { ...each.payload, value } };
    });
  }

  remove(tx: WriteTx, key: string): void {
    const id = this.#idOf(key);
    if (tx.resources.get(id)) tx.remove("resource", id);
  }

  /** Creates the kind's `Extension` first. Source: swarmkit manager/state/store, confirmExtension. */
  put(tx: WriteTx, key: string, value: T): void {
    if (!tx.extensions.byName(this.#kind)) tx.create("extension", this.#extension());
    const stored = tx.resources.get(this.#idOf(key));
    if (stored) tx.update("resource", { ...stored, payload: this.#payload(value) });
    else tx.create("resource", this.#resource(key, value));
  }

  /** Like `put`, for a backup. New objects get the version and the times of its cluster. */
  putIn(store: StoreSnapshot, key: string, value: T): StoreSnapshot {
    const { meta } = must(store.clusters[0], "a backup has a cluster");
    const replace = <O extends Extension | Resource>(
      objects: readonly O[],
      added: O,
    ): readonly O[] => [...objects.filter(({ id }) => id !== added.id), { ...added, meta }];
    return {
      ...store,
      extensions: replace(store.extensions, this.#extension()),
      resources: replace(store.resources, this.#resource(key, value)),
    };
  }

  isChangedBy(change: Change): boolean {
    return change.kind === "resource" && change.object.kind === this.#kind;
  }

  /** Returns undefined for a change of another kind. */
  keyChangedBy(change: Change): string | undefined {
    return this.isChangedBy(change) ? change.object.id.slice(this.#idOf("").length) : undefined;
  }

  #extension(): Extension {
    return makeExtension({ id: this.#kind, annotations: makeAnnotations({ name: this.#kind }) });
  }

  #resource(key: string, value: T): Resource {
    const id = this.#idOf(key);
    // Names ignore case, but keys do not.
    const annotations = makeAnnotations({ name: id.replace(/[A-Z]/g, "^$&") });
    return makeResource({ id, annotations, kind: this.#kind, payload: this.#payload(value) });
  }

  #payload(value: T): Resource["payload"] {
    return { typeUrl: `type.googleapis.com/${this.#kind}`, value: this.#codec.encode(value) };
  }

  /** Unique among the resources of all kinds. */
  #idOf(key: string): string {
    return `${this.#kind}.${key}`;
  }
}
