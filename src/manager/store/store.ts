import type { Caller } from "../../model/access/caller.ts";
import type {
  Cluster,
  Config,
  Extension,
  Network,
  Node,
  PortConfig_Protocol,
  Resource,
  Secret,
  Service,
  Task,
  Volume,
  Timestamp,
} from "../../model/generated/types.ts";

/** Write limit per transaction of the leader's loops, which keeps log entries small. */
export const MAX_WRITES = 250;

/** Maps each table name to its object type. */
export interface ObjectTypes {
  readonly node: Node;
  readonly service: Service;
  readonly task: Task;
  readonly network: Network;
  readonly cluster: Cluster;
  readonly secret: Secret;
  readonly config: Config;
  readonly resource: Resource;
  readonly extension: Extension;
  readonly volume: Volume;
}

export type ObjectKind = keyof ObjectTypes;

/** One object created, updated or removed in a commit. */
export type ChangeOf<K extends ObjectKind> = {
  readonly kind: K;
  /** The new version, or the last version of a removed object. */
  readonly object: ObjectTypes[K];
} & (
  | { readonly action: "create" | "remove" }
  | { readonly action: "update"; readonly previous: ObjectTypes[K] }
);

export type Change = { readonly [K in ObjectKind]: ChangeOf<K> }[ObjectKind];

/** The changes of one log entry, in order. */
export interface Commit {
  /** The raft index of the entry. */
  readonly version: number;
  readonly changes: readonly Change[];
}

/** Objects of one kind. Lists are ordered by id, so that every replica sees the same order. */
export interface Table<T> {
  get(id: string): T | undefined;
  all(): readonly T[];
  readonly size: number;
}

/** Names are unique per table and case-insensitive. Source: swarmkit manager/state/store. */
export interface NamedTable<T> extends Table<T> {
  byName(name: string): T | undefined;
}

export interface TaskTable extends Table<Task> {
  ofService(serviceId: string): readonly Task[];
  inSlot(serviceId: string, slot: number): readonly Task[];
  onNode(nodeId: string): readonly Task[];
  /** Tasks whose spec refers to the secret, config or network. */
  using(kind: "secret" | "config" | "network", id: string): readonly Task[];
}

export interface ServiceTable extends NamedTable<Service> {
  /** Services that request or were allocated the published port. */
  publishing(protocol: PortConfig_Protocol, publishedPort: number): readonly Service[];
  using(kind: "secret" | "config" | "network", id: string): readonly Service[];
}

export interface NodeTable extends Table<Node> {
  byHostname(hostname: string): readonly Node[];
  byWireGuardKey(key: string): readonly Node[];
}

/** The cluster's objects as of one commit, including the transaction's own writes. */
export interface ReadTx {
  readonly nodes: NodeTable;
  readonly services: ServiceTable;
  readonly tasks: TaskTable;
  readonly networks: NamedTable<Network>;
  readonly clusters: NamedTable<Cluster>;
  readonly secrets: NamedTable<Secret>;
  readonly configs: NamedTable<Config>;
  readonly resources: NamedTable<Resource>;
  readonly extensions: NamedTable<Extension>;
  readonly volumes: NamedTable<Volume>;
}

/**
 * A read-write transaction. The store sets `meta`. Writes throw an OperationalError for a duplicate
 * id or name (`alreadyExists`), a missing object (`notFound`) or a stale version (`unknown`,
 * "update out of sequence").
 */
export interface WriteTx extends ReadTx {
  /**
   * `createdAt` is forced to be later than `newerThan`, because clocks can jump back and differ
   * between leaders.
   */
  create<K extends ObjectKind>(kind: K, object: ObjectTypes[K], newerThan?: Timestamp): void;
  update<K extends ObjectKind>(kind: K, object: ObjectTypes[K]): void;
  remove(kind: ObjectKind, id: string): void;
}

export interface UpdateOptions {
  /**
   * Allows splitting an oversized transaction across log entries. Use it only if a partial commit
   * can be completed later. Without it, such a transaction fails with `resourceExhausted`.
   * A divisible transaction counts as background work: no group waits for its caller's next one.
   */
  readonly divisible?: boolean;
  /** The client that requested the write. Absent for the cluster's own work. */
  readonly caller?: Caller;
}

/** The client interface of the replicated store. */
export interface Store {
  /** Reads committed state. Stored objects never change, so callers may keep references to them. */
  view<T>(read: (tx: ReadTx) => T): T;
  /**
   * Runs `change` on the latest state and resolves with its result once the writes are committed
   * and applied locally. If `change` throws, nothing is written. Transactions are queued for group
   * commit, so `change` must be synchronous and may run well after the call. Rejects with
   * `unavailable` on a non-leader, and with `aborted` if leadership was lost and the outcome is
   * unknown.
   */
  update<T>(change: (tx: WriteTx) => T, options?: UpdateOptions): Promise<T>;
  /**
   * Calls `listener` synchronously after every commit, in order. The listener should only queue
   * work. Returns a function that unsubscribes.
   */
  onCommit(listener: (commit: Commit) => void): () => void;
}
