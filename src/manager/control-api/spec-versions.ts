import { deepEqual } from "../../base/object/deep-equal.ts";
import type { Cluster, Node, Version } from "../../model/generated/types.ts";
import type { Store } from "../store/store.ts";
import { checkVersion } from "../validation/refuse.ts";

type Aged = Pick<Node | Cluster, "id" | "meta" | "spec">;

/**
 * Tells a changed spec from what the swarm itself writes to nodes and to the cluster all the time, such as a
 * node's status. Swarm refuses a change after either, so that clients fail at random. Known for as long as this
 * manager runs: a version from before its start counts as old.
 */
export class SpecAges {
  readonly #store: Store;
  readonly #kind: "node" | "cluster";
  /** The first version with the present spec, of objects that were written since. */
  readonly #since = new Map<string, number>();

  constructor(store: Store, kind: "node" | "cluster") {
    this.#store = store;
    this.#kind = kind;
    store.onCommit(({ changes }) => {
      for (const change of changes) {
        if (change.kind !== kind) continue;
        const { id, spec } = change.object;
        const previous = change.action === "update" ? change.previous : undefined;
        if (!previous || !deepEqual(previous.spec, spec)) this.#since.delete(id);
        else if (!this.#since.has(id)) this.#since.set(id, versionOf(previous));
      }
    });
  }

  /** Refuses a change from a `given` version whose spec is not the one that `object` has in a transaction. */
  check(given: Version | undefined, object: Aged): void {
    const { id, meta, spec } = object;
    const committed = this.#store.view((tx): Aged | undefined =>
      (this.#kind === "node" ? tx.nodes : tx.clusters).get(id),
    );
    const since = this.#since.get(id);
    const isSeen =
      given !== undefined &&
      since !== undefined &&
      since <= given.index &&
      given.index <= versionOf(object) &&
      // An earlier transaction of the same log entry may have changed it.
      deepEqual(committed?.spec, spec);
    if (!isSeen) checkVersion(given, meta);
  }
}

function versionOf({ meta }: Aged): number {
  return meta?.version?.index ?? 0;
}
