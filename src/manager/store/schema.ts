import { memoize } from "../../base/object/memoize.ts";
import type {
  Annotations,
  PortConfig_Protocol,
  Service,
  Task,
  TaskSpec,
} from "../../model/generated/types.ts";
import { wireGuardKeyOf } from "../../model/node/wireguard-keys.ts";
import type { ObjectKind, ObjectTypes } from "./store.ts";

/** Names of the secondary indexes. */
export type IndexName = "name" | "hostname" | "key" | "service" | "slot" | "node" | "uses" | "port";

/** Kinds of objects that a spec can reference. */
export type ReferenceKind = "secret" | "config" | "network";

/** Returns an object's keys in one index. */
export type KeysOf<T> = (object: T) => readonly string[];

export type TableSchema<T> = Readonly<Partial<Record<IndexName, KeysOf<T>>>>;

/** Per-index checks that two versions of an object have the same key. */
export type SameKeys<T> = Readonly<Partial<Record<IndexName, (left: T, right: T) => boolean>>>;

const NO_KEYS: readonly string[] = [];

export function slotKey(serviceId: string, slot: number): string {
  return `${serviceId}/${slot}`;
}

/** Unlike `portKey`, it has the number of the protocol: released callers read the index by it. */
export function publishedPortKey(protocol: PortConfig_Protocol, publishedPort: number): string {
  return `${protocol}/${publishedPort}`;
}

export function referenceKey(kind: ReferenceKind, id: string): string {
  return `${kind}/${id}`;
}

/** Names are case-insensitive. */
export function nameKey(name: string): string {
  return name.toLowerCase();
}

/** Each table's indexes. Source: swarmkit manager/state/store. */
export const SCHEMAS: { readonly [K in ObjectKind]: TableSchema<ObjectTypes[K]> } = {
  node: {
    hostname: ({ description }) => keyOf(description?.hostname),
    key: (node) => keyOf(wireGuardKeyOf(node)),
  },
  service: {
    name: ({ spec }) => nameKeys(spec.annotations),
    uses: serviceReferences,
    port: publishedPorts,
  },
  task: {
    service: ({ serviceId }) => keyOf(serviceId),
    slot: ({ serviceId, slot }) => (serviceId === "" ? NO_KEYS : [slotKey(serviceId, slot)]),
    node: ({ nodeId }) => keyOf(nodeId),
    uses: taskReferences,
  },
  network: { name: ({ spec }) => nameKeys(spec.annotations) },
  cluster: { name: ({ spec }) => nameKeys(spec.annotations) },
  secret: { name: ({ spec }) => nameKeys(spec.annotations) },
  config: { name: ({ spec }) => nameKeys(spec.annotations) },
  resource: { name: ({ annotations }) => nameKeys(annotations) },
  extension: { name: ({ annotations }) => nameKeys(annotations) },
  volume: { name: ({ spec }) => nameKeys(spec.annotations) },
};

/** Task indexes with only a few tasks per key. */
export const NARROW_TASK_INDEXES: SameKeys<Task> = {
  slot: (left, right) => left.slot === right.slot && left.serviceId === right.serviceId,
};

export const NARROW_SERVICE_INDEXES: SameKeys<Service> = {
  name: (left, right) => left.spec.annotations.name === right.spec.annotations.name,
};

function keyOf(text: string | undefined): readonly string[] {
  return text === undefined || text === "" ? NO_KEYS : [text];
}

function nameKeys({ name }: Annotations): readonly string[] {
  return name === "" ? NO_KEYS : [nameKey(name)];
}

/** Both requested and allocated ports. */
function publishedPorts({ spec, endpoint }: Service): readonly string[] {
  const ports = [...(spec.endpoint?.ports ?? []), ...(endpoint?.ports ?? [])];
  if (ports.length === 0) return NO_KEYS;
  const numbered = ports.filter(({ publishedPort }) => publishedPort !== 0);
  return [...new Set(numbered.map((port) => publishedPortKey(port.protocol, port.publishedPort)))];
}

function taskReferences({ spec }: Task): readonly string[] {
  return specReferences(spec);
}

export function serviceReferences({ spec }: Service): readonly string[] {
  const taskKeys = specReferences(spec.task);
  if (spec.networks.length === 0) return taskKeys;
  const networkKeys = spec.networks.map(({ target }) => referenceKey("network", target));
  return [...new Set([...taskKeys, ...networkKeys])];
}

/** Cached per spec object, which all tasks of a service share. */
export const specReferences = memoize((spec: TaskSpec): readonly string[] => {
  const keys = new Set<string>();
  for (const { secretId } of spec.container?.secrets ?? []) {
    keys.add(referenceKey("secret", secretId));
  }
  for (const { configId } of spec.container?.configs ?? []) {
    keys.add(referenceKey("config", configId));
  }
  for (const { target } of spec.networks) keys.add(referenceKey("network", target));
  return keys.size === 0 ? NO_KEYS : [...keys];
});
