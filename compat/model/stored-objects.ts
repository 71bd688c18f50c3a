/**
 * The released types let a stored object omit `meta`, `spec`, `status` and `annotations`. These
 * functions add the omitted fields as the codecs do, and return a complete object unchanged.
 */
import * as model from "../../src/model/generated/types.ts";
import { mapArguments } from "../wrap.ts";

type Message = Readonly<Record<string, unknown>>;

interface Shape {
  readonly make: (fields: never) => object;
  /** Message fields that `make` fills in. The released types made them optional. */
  readonly required: readonly string[];
  /** Types of the fields that have required fields themselves. */
  readonly nested: readonly (readonly [field: string, type: string])[];
}

const SHAPES: Readonly<Record<string, Shape>> = {
  Meta: shape(model.makeMeta),
  Node: shape(model.makeNode, {
    meta: "Meta",
    spec: "NodeSpec",
    attachment: "NetworkAttachment",
    attachments: "NetworkAttachment",
  }),
  NodeSpec: shape(model.makeNodeSpec),
  Service: shape(model.makeService, {
    meta: "Meta",
    spec: "ServiceSpec",
    previousSpec: "ServiceSpec",
  }),
  ServiceSpec: shape(model.makeServiceSpec),
  Task: shape(model.makeTask, {
    meta: "Meta",
    networks: "NetworkAttachment",
  }),
  Network: withSpec(model.makeNetwork, "NetworkSpec"),
  NetworkSpec: shape(model.makeNetworkSpec),
  NetworkAttachment: shape(model.makeNetworkAttachment, { network: "Network" }),
  Cluster: withSpec(model.makeCluster, "ClusterSpec"),
  ClusterSpec: shape(model.makeClusterSpec),
  Secret: withSpec(model.makeSecret, "SecretSpec"),
  SecretSpec: shape(model.makeSecretSpec),
  Config: withSpec(model.makeConfig, "ConfigSpec"),
  ConfigSpec: shape(model.makeConfigSpec),
  Volume: withSpec(model.makeVolume, "VolumeSpec"),
  VolumeSpec: shape(model.makeVolumeSpec),
  Resource: shape(model.makeResource, { meta: "Meta" }),
  Extension: shape(model.makeExtension, { meta: "Meta" }),
  StoreSnapshot: shape(model.makeStoreSnapshot, {
    nodes: "Node",
    services: "Service",
    tasks: "Task",
    networks: "Network",
    clusters: "Cluster",
    secrets: "Secret",
    configs: "Config",
    volumes: "Volume",
    resources: "Resource",
    extensions: "Extension",
  }),
};

export const STORED_TYPES: readonly string[] = Object.keys(SHAPES);

function shape(make: Shape["make"], nested = {}): Shape {
  const required = Object.entries(make({} as never) as Message)
    .filter(([, value]) => value instanceof Object && value.constructor === Object)
    .map(([field]) => field);
  return { make, required, nested: Object.entries<string>(nested) };
}

function withSpec(make: Shape["make"], spec: string): Shape {
  return shape(make, { meta: "Meta", spec });
}

/** Completes a message of the named type, or an array of them. */
export function complete<T>(type: string, value: T): T {
  const found = SHAPES[type];
  if (!found || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return completeAll(type, value) as T;
  const given = value as Message;
  let result = given;
  for (const [field, fieldType] of found.nested) {
    const completed = complete(fieldType, given[field]);
    if (completed !== given[field]) result = { ...result, [field]: completed };
  }
  const isMissing = found.required.some((field) => given[field] === undefined);
  return (isMissing ? found.make(result as never) : result) as T;
}

function completeAll(type: string, items: readonly unknown[]): readonly unknown[] {
  const isComplete = items.every((item) => complete(type, item) === item);
  return isComplete ? items : items.map((item) => complete(type, item));
}

/** `types` has the stored type of each parameter of a function, method or class, or `null`. */
export function completeArguments(
  current: (...args: unknown[]) => unknown,
  types: readonly (string | null)[],
): typeof current {
  return mapArguments(current, (...args) =>
    args.map((argument, at) => {
      const type = types[at];
      return type ? complete(type, argument) : argument;
    }),
  );
}
