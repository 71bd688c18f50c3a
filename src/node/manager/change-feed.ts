import type { ClusterChange, ObjectChange, TaskChange } from "../../api/node-control.ts";
import type { Change, ChangeOf, Commit, Store } from "../../manager/store/store.ts";
import { STANDBYS } from "../../manager/volumes/volume-records.ts";
import type { RaftStatus } from "../../raft/status.ts";
import { SCALING_RECORDS } from "../../manager/replicated-store/records/balancing-records.ts";
import { ClusterSettings } from "./cluster-settings.ts";

export interface ChangeSource {
  readonly store: Pick<Store, "onCommit"> & Partial<Pick<Store, "view">>;
  status(): Pick<RaftStatus, "leaderId" | "commitIndex">;
}

/** A larger first commit is a snapshot. An event for each of its objects would stall the manager. */
const MAX_FIRST_CHANGES = 5000;

type Listener = (change: ClusterChange) => void;

/** Publishes cluster changes. Subscriptions survive restarts of this node's manager. */
export class ChangeFeed {
  readonly settings = new ClusterSettings();
  readonly #listeners = new Set<Listener>();
  readonly #taskListeners = new Set<(change: TaskChange) => void>();

  /** Returns a function that unsubscribes. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  listenToTasks(listener: (change: TaskChange) => void): () => void {
    this.#taskListeners.add(listener);
    return () => this.#taskListeners.delete(listener);
  }

  /** Forwards the manager's commits once it has caught up. Returns a function that unsubscribes. */
  follow(manager: ChangeSource): () => void {
    let caughtUp = false;
    const stopSettings = this.settings.follow(manager.store);
    const stop = manager.store.onCommit((commit) => {
      caughtUp ||= isNew(manager, commit);
      if (!caughtUp) return;
      for (const change of commit.changes) {
        if (change.kind === "task") this.#publishTask(manager, change);
        const published = isPublished(change)
          ? withReason(manager, change)
          : poolDeletionOf(manager, change);
        if (!published) continue;
        for (const listener of this.#listeners) listener(published);
      }
    });
    return () => {
      stop();
      stopSettings();
    };
  }

  #publishTask({ store }: ChangeSource, change: ChangeOf<"task">): void {
    const task = change.object;
    if (change.action === "remove" || task.serviceId === "") return;
    const previous = change.action === "update" ? change.previous : undefined;
    const hostname = store.view?.((tx) => tx.nodes.get(task.nodeId)?.description?.hostname);
    for (const listener of this.#taskListeners) listener({ task, previous, hostname });
  }
}

/** Excludes replayed entries, which are all below the leader's commit index. */
function isNew(manager: ChangeSource, { version, changes }: Commit): boolean {
  if (changes.length > MAX_FIRST_CHANGES) return false;
  const { leaderId, commitIndex } = manager.status();
  return leaderId !== undefined && version >= commitIndex;
}

function isPublished(change: Change): change is Change & ObjectChange {
  return ["service", "node", "secret", "config", "network"].includes(change.kind);
}

/** Only the autoscaler changes a replica count without changing the spec's version. */
function withReason({ store }: ChangeSource, change: ObjectChange): ClusterChange {
  if (change.kind !== "service" || !change.previous) return change;
  const { object: after, previous: before } = change;
  if (after.spec.replicated?.replicas === before.spec.replicated?.replicas) return change;
  if (after.specVersion?.index !== before.specVersion?.index) return change;
  const last = store.view?.((tx) => SCALING_RECORDS.get(tx, after.id))?.changes.at(-1);
  return last ? { ...change, reason: `autoscaled, because ${last.reason}` } : change;
}

function poolDeletionOf({ store }: ChangeSource, change: Change): ClusterChange | undefined {
  if (change.kind !== "resource" || change.action !== "remove") return undefined;
  const [record] = STANDBYS.valuesIn([change.object]);
  if (!record?.deletionReason) return undefined;
  const attributes = {
    volumes: record.names.join(),
    "node.id": record.nodeId,
    "node.name": store.view?.((tx) => tx.nodes.get(record.nodeId)?.description?.hostname) ?? "",
    reason: record.deletionReason,
  };
  return { kind: "pool", id: record.poolId, attributes };
}
