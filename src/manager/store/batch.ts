import { OperationalError } from "../../base/errors.ts";
import type { Action, ActionOf } from "./action.ts";
import { UncommittedTable } from "./uncommitted-table.ts";
import { readTx, type Readers } from "./read-tx.ts";
import { SCHEMAS } from "./schema.ts";
import type { ObjectKind, ObjectTypes, ReadTx } from "./store.ts";

type UncommittedTables = { readonly [K in ObjectKind]: UncommittedTable<ObjectTypes[K]> };

/**
 * Uncommitted changes on top of the committed tables, each validated against the earlier ones.
 * Savepoints let a failed transaction roll back without affecting the others.
 */
export class Batch {
  readonly tables: UncommittedTables;
  /** Read-only view of `tables`. */
  readonly view: ReadTx;
  readonly #undo: (() => void)[] = [];

  constructor(committed: Readers) {
    this.tables = {
      node: new UncommittedTable(committed.node, SCHEMAS.node),
      service: new UncommittedTable(committed.service, SCHEMAS.service),
      task: new UncommittedTable(committed.task, SCHEMAS.task),
      network: new UncommittedTable(committed.network, SCHEMAS.network),
      cluster: new UncommittedTable(committed.cluster, SCHEMAS.cluster),
      secret: new UncommittedTable(committed.secret, SCHEMAS.secret),
      config: new UncommittedTable(committed.config, SCHEMAS.config),
      resource: new UncommittedTable(committed.resource, SCHEMAS.resource),
      extension: new UncommittedTable(committed.extension, SCHEMAS.extension),
      volume: new UncommittedTable(committed.volume, SCHEMAS.volume),
    };
    this.view = readTx(this.tables);
  }

  /** Returns a savepoint for `rollBack`. */
  mark(): number {
    return this.#undo.length;
  }

  /** Undoes all changes since the savepoint. */
  rollBack(mark: number): void {
    while (this.#undo.length > mark) this.#undo.pop()?.();
  }

  /**
   * Applies one action. Throws `alreadyExists` for a duplicate id or name and `notFound` for a
   * missing object, without changing anything. Source: swarmkit manager/state/store/memory.go.
   */
  perform<K extends ObjectKind>({ action, kind, object }: ActionOf<K>): void {
    const table: UncommittedTable<ObjectTypes[K]> = this.tables[kind];
    const present = table.get(object.id) !== undefined;
    if (action === "create" && present) throw idTaken(kind, object.id);
    if (action !== "create" && !present) throw missing(kind, object.id);
    if (action !== "remove") this.#checkName(kind, object);
    this.#undo.push(table.set(object.id, action === "remove" ? undefined : object));
  }

  #checkName<K extends ObjectKind>(kind: K, object: ObjectTypes[K]): void {
    const [name] = SCHEMAS[kind].name?.(object) ?? [];
    if (name === undefined) return;
    const holders = this.tables[kind].list("name", name);
    if (holders.some(({ id }) => id !== object.id)) {
      throw new OperationalError(
        "alreadyExists",
        `name conflicts with an existing object: ${kind} "${name}" already exists`,
      );
    }
  }
}

export function missing(kind: ObjectKind, id: string): OperationalError {
  return new OperationalError("notFound", `${kind} ${id} not found`);
}

function idTaken(kind: ObjectKind, id: string): OperationalError {
  return new OperationalError("alreadyExists", `${kind} ${id} already exists`);
}

/** Applies the actions atomically: if one throws, all are rolled back. */
export function performAll(batch: Batch, actions: readonly Action[]): void {
  const mark = batch.mark();
  try {
    for (const action of actions) batch.perform(action);
  } catch (error) {
    batch.rollBack(mark);
    throw error;
  }
}
