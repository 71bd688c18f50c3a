import { deepFreeze } from "../../base/object/deep-freeze.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { makeStoreSnapshot, type StoreSnapshot } from "../../model/generated/types.ts";
import { OBJECT_KINDS, type Action, type ActionOf } from "./action.ts";
import { Batch, performAll } from "./batch.ts";
import { SpecInterner } from "./spec-interner.ts";
import { readTx } from "./read-tx.ts";
import { NARROW_SERVICE_INDEXES, NARROW_TASK_INDEXES, SCHEMAS } from "./schema.ts";
import type { Change, ObjectKind, ObjectTypes, ReadTx } from "./store.ts";
import { StoredTable } from "./table.ts";

type Tables = { readonly [K in ObjectKind]: StoredTable<ObjectTypes[K]> };

function emptyTables(): Tables {
  return {
    node: new StoredTable(SCHEMAS.node),
    service: new StoredTable(SCHEMAS.service, NARROW_SERVICE_INDEXES),
    task: new StoredTable(SCHEMAS.task, NARROW_TASK_INDEXES),
    network: new StoredTable(SCHEMAS.network),
    cluster: new StoredTable(SCHEMAS.cluster),
    secret: new StoredTable(SCHEMAS.secret),
    config: new StoredTable(SCHEMAS.config),
    resource: new StoredTable(SCHEMAS.resource),
    extension: new StoredTable(SCHEMAS.extension),
    volume: new StoredTable(SCHEMAS.volume),
  };
}

/** Number of objects restored between yields to the event loop. */
const STEP_OBJECTS = 500;

/**
 * The committed cluster state. It is deterministic: the same entries produce the same state on
 * every manager.
 */
export class StoreState {
  #tables = emptyTables();
  #view = readTx(this.#tables);
  readonly #interner = new SpecInterner();

  get view(): ReadTx {
    return this.#view;
  }

  beginBatch(): Batch {
    return new Batch(this.#tables);
  }

  /**
   * Validates and applies an entry's actions atomically. An invalid action throws and leaves the
   * state unchanged. Source: swarmkit MemoryStore.ApplyStoreActions.
   */
  apply(actions: readonly Action[]): readonly Change[] {
    performAll(this.beginBatch(), actions);
    const changes = actions.map((action) => this.#commit(internAction(action, this.#interner)));
    for (const change of changes) {
      if (change.action !== "remove") continue;
      // Tasks outlast their service.
      const serviceId = change.kind === "task" ? change.object.serviceId : change.object.id;
      if (!this.#tables.service.get(serviceId)) this.#interner.forget(serviceId);
    }
    return changes;
  }

  /** Applies actions without validation. They must come from a batch begun on the current state. */
  commit(actions: readonly Action[]): readonly Change[] {
    return actions.map((action) => this.#commit(action));
  }

  /** Objects are sorted by id, so equal states produce equal snapshots. */
  toSnapshot(): StoreSnapshot {
    return makeStoreSnapshot({
      nodes: this.#tables.node.all(),
      services: this.#tables.service.all(),
      networks: this.#tables.network.all(),
      tasks: this.#tables.task.all(),
      clusters: this.#tables.cluster.all(),
      secrets: this.#tables.secret.all(),
      resources: this.#tables.resource.all(),
      extensions: this.#tables.extension.all(),
      configs: this.#tables.config.all(),
      volumes: this.#tables.volume.all(),
    });
  }

  /** Replaces the state with the snapshot and returns the differences. */
  restore(snapshot: StoreSnapshot): readonly Change[] {
    const steps = this.restoreInSteps(snapshot);
    for (;;) {
      const { done, value } = steps.next();
      if (done === true) return value;
    }
  }

  /**
   * Like `restore`, but yields every few milliseconds. The new state becomes visible atomically at
   * the end.
   */
  *restoreInSteps(snapshot: StoreSnapshot): Generator<undefined, readonly Change[]> {
    const before = this.#tables;
    const after = emptyTables();
    let count = 0;
    for (const action of actionsOf(snapshot)) {
      commitTo(after, internAction(action, this.#interner));
      if (++count % STEP_OBJECTS === 0) yield;
    }
    const changes: Change[] = [];
    let comparedCount = 0;
    for (const kind of OBJECT_KINDS) {
      for (const change of differences(kind, before, after)) {
        if (change) changes.push(change);
        if (++comparedCount % STEP_OBJECTS === 0) yield;
      }
    }
    this.#tables = after;
    this.#view = readTx(after);
    return changes;
  }

  #commit(action: Action): Change {
    return commitTo(this.#tables, action);
  }
}

function commitTo<K extends ObjectKind>(
  tables: Tables,
  { action, kind, object }: ActionOf<K>,
): Change {
  const table: StoredTable<ObjectTypes[K]> = tables[kind];
  const previous = table.get(object.id);
  if (action === "remove") table.delete(object.id);
  else table.put(deepFreeze(object));
  const change =
    action === "update"
      ? { action, kind, object, previous }
      : { action, kind, object: previous ?? object };
  return change as unknown as Change; // The compiler cannot correlate `kind` and `object`.
}

function internAction(action: Action, interner: SpecInterner): Action {
  if (action.kind === "service") interner.addService(action.object);
  if (action.kind !== "task" || action.action === "remove") return action;
  return { ...action, object: interner.intern(action.object) };
}

function* actionsOf(snapshot: StoreSnapshot): Generator<Action> {
  for (const kind of OBJECT_KINDS) {
    // The compiler cannot correlate `kind` and `object`.
    for (const object of snapshot[`${kind}s`]) yield { action: "create", kind, object } as Action;
  }
}

/** Yields undefined for an unchanged object, so that the caller can pause between any two. */
function* differences(
  kind: ObjectKind,
  before: Tables,
  after: Tables,
): Generator<Change | undefined> {
  // The casts are safe: all objects come from the table of `kind`.
  for (const object of after[kind].all()) {
    const previous = before[kind].get(object.id);
    if (previous === undefined) yield { action: "create", kind, object } as Change;
    else if (deepEqual(previous, object)) yield undefined;
    else yield { action: "update", kind, object, previous } as Change;
  }
  for (const object of before[kind].all()) {
    yield after[kind].get(object.id) ? undefined : ({ action: "remove", kind, object } as Change);
  }
}
