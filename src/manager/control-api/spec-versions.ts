// Version checks that ignore writes outside the spec, such as a node's or an update's status. Swarm
// treats those as conflicts, so its clients fail at random.
import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  UpdateStatus_UpdateState,
  type Cluster,
  type Node,
  type Service,
  type Version,
} from "../../model/generated/types.ts";
import type { Store } from "../store/store.ts";
import { checkVersion } from "../validation/refuse.ts";

type VersionedObject = Pick<Node | Cluster | Service, "id" | "meta" | "spec">;

const { ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED } = UpdateStatus_UpdateState;
const ROLLBACK_STATES = new Set<unknown>([ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED]);

/** A service stores its spec's version. A rollback restores an older one, so it gets the strict check. */
export function checkServiceVersion(callerVersion: Version | undefined, service: Service): void {
  const { specVersion, previousSpecVersion, updateStatus } = service;
  const spec = specVersion?.index ?? 0;
  const isRolledBack =
    spec < (previousSpecVersion?.index ?? 0) || ROLLBACK_STATES.has(updateStatus?.state);
  checkSince(isRolledBack ? undefined : spec + 1, callerVersion, service);
}

/**
 * Nodes and the cluster store no spec version, so this keeps it in memory. Versions from before this
 * manager started get the strict check.
 */
export class SpecVersions {
  readonly #store: Store;
  readonly #kind: "node" | "cluster";
  /**
   * The first version that had the current spec, by object id. Absent if that is the latest
   * version.
   */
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
        else if (!this.#firstVersions.has(id))
          this.#firstVersions.set(id, previous.meta.version.index);
      }
    });
  }

  /**
   * Throws if the spec has changed since `callerVersion`. `object` comes from the current
   * transaction.
   */
  check(callerVersion: Version | undefined, object: VersionedObject): void {
    const { id, spec } = object;
    const committed = this.#store.view((tx): VersionedObject | undefined =>
      (this.#kind === "node" ? tx.nodes : tx.clusters).get(id),
    );
    // An earlier transaction in the same log entry may have changed the spec.
    const first = deepEqual(committed?.spec, spec) ? this.#firstVersions.get(id) : undefined;
    checkSince(first, callerVersion, object);
  }
}

/** Accepts the object's versions from `first` on, or only its latest if `first` is unknown. */
function checkSince(
  first: number | undefined,
  seen: Version | undefined,
  { meta }: VersionedObject,
): void {
  const index = seen?.index ?? -1;
  if (first === undefined || index < first || index > meta.version.index) checkVersion(seen, meta);
}
