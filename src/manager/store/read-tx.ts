import { nameKey, publishedPortKey, referenceKey, slotKey } from "./schema.ts";
import type {
  NamedTable,
  NodeTable,
  ObjectKind,
  ObjectTypes,
  ReadTx,
  ServiceTable,
  Table,
  TaskTable,
} from "./store.ts";
import type { TableReader } from "./table.ts";

export type Readers = { readonly [K in ObjectKind]: TableReader<ObjectTypes[K]> };

/** Wraps the raw tables in the typed query interface. */
export function readTx(tables: Readers): ReadTx {
  return {
    nodes: new NodeView(tables.node),
    services: new ServiceView(tables.service),
    tasks: new TaskView(tables.task),
    networks: new NamedView(tables.network),
    clusters: new NamedView(tables.cluster),
    secrets: new NamedView(tables.secret),
    configs: new NamedView(tables.config),
    resources: new NamedView(tables.resource),
    extensions: new NamedView(tables.extension),
    volumes: new NamedView(tables.volume),
  };
}

/** Classes, because every batch creates these views, and object literals with getters are slow. */
class View<T> implements Table<T> {
  protected readonly reader: TableReader<T>;

  constructor(reader: TableReader<T>) {
    this.reader = reader;
  }

  readonly get: Table<T>["get"] = (id) => this.reader.get(id);
  readonly all: Table<T>["all"] = () => this.reader.all();

  get size(): number {
    return this.reader.size;
  }
}

class NamedView<T> extends View<T> implements NamedTable<T> {
  readonly byName: NamedTable<T>["byName"] = (name) => this.reader.list("name", nameKey(name))[0];
}

class NodeView extends View<ObjectTypes["node"]> implements NodeTable {
  readonly byHostname: NodeTable["byHostname"] = (name) => this.reader.list("hostname", name);
  readonly byWireGuardKey: NodeTable["byWireGuardKey"] = (key) => this.reader.list("key", key);
}

class ServiceView extends NamedView<ObjectTypes["service"]> implements ServiceTable {
  readonly using: ServiceTable["using"] = (kind, id) =>
    this.reader.list("uses", referenceKey(kind, id));
  readonly publishing: ServiceTable["publishing"] = (protocol, publishedPort) =>
    this.reader.list("port", publishedPortKey(protocol, publishedPort));
}

class TaskView extends View<ObjectTypes["task"]> implements TaskTable {
  readonly ofService: TaskTable["ofService"] = (id) => this.reader.list("service", id);
  readonly inSlot: TaskTable["inSlot"] = (id, slot) => this.reader.list("slot", slotKey(id, slot));
  readonly onNode: TaskTable["onNode"] = (id) => this.reader.list("node", id);
  readonly using: TaskTable["using"] = (kind, id) =>
    this.reader.list("uses", referenceKey(kind, id));
}
