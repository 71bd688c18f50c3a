import { deepEqual } from "../../base/object/deep-equal.ts";
import type { Cluster, Node, Version } from "../../model/generated/types.ts";
import type { Store } from "../store/store.ts";
import { checkVersion } from "../validation/refuse.ts";

type VersionedObject = Pick<Node | Cluster, "id" | "meta" | "spec">;

/**
 * Tells a changed spec from what the swarm itself writes to nodes and to the cluster all the time, such as a
 * node's status. Swarm refuses a change after either, so that clients fail at random. Known for as long as this
 * manager runs: a version from before its start counts as old.
 */
export class SpecVersions {
  readonly #store: Store;
  readonly #kind: "node" | "cluster";
  /** The first version with the present spec, of objects that were written since. */
  readonly #firstVersions = new Map<string, number>();

  constructor(store: Store, kind: "node" | "cluster") {
    this.#store = store;
    this.#kind = kind;
    store.onCommit(({ changes }) => {
      for (const change of changes) {
        if (change.kind !== kind) continue;
        const { id, spec } = change.object;
        const previous = change.action === "update" ? change.previous : undefined;
        if (!previous || !deepEqual(previous.spec, spec)) this.#firstVersions.delete(id);
        else if (!this.#firstVersions.has(id)) this.#firstVersions.set(id, versionOf(previous));
      }
    });
  }

  /** Refuses a change from a `given` version whose spec is not the one that `object` has in a transaction. */
  check(callerVersion: Version | undefined, object: VersionedObject): void {
    const { id, meta, spec } = object;
    const committed = this.#store.view((tx): VersionedObject | undefined =>
      (this.#kind === "node" ? tx.nodes : tx.clusters).get(id),
    );
    const firstVersion = this.#firstVersions.get(id);
    const hasSeenSpec =
      callerVersion !== undefined &&
      firstVersion !== undefined &&
      firstVersion <= callerVersion.index &&
      callerVersion.index <= versionOf(object) &&
      // An earlier transaction of the same log entry may have changed it.
      deepEqual(committed?.spec, spec);
    if (!hasSeenSpec) checkVersion(callerVersion, meta);
  }
}

function versionOf({ meta }: VersionedObject): number {
  return meta?.version?.index ?? 0;
}
