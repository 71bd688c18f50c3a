/**
 * The released types let a stored object omit `meta`, `spec`, `status` and `annotations`. These
 * functions add the omitted fields as the codecs do, and return a complete object unchanged.
 */
import * as model from "../../src/model/generated/types.ts";
import { mapArguments } from "../wrap.ts";

type Message = Readonly<Record<string, unknown>>;

interface Shape {
  readonly make: (fields: never) => object;
  /** Fields that only the current type requires. */
  readonly required: readonly string[];
  /** Types of the fields that have required fields themselves. */
  readonly nested: readonly (readonly [field: string, type: string])[];
}

const SHAPES: Readonly<Record<string, Shape>> = {
  Meta: shape(model.makeMeta, ["version"]),
  Node: shape(model.makeNode, ["meta", "spec", "status"], {
    meta: "Meta",
    spec: "NodeSpec",
    attachment: "NetworkAttachment",
    attachments: "NetworkAttachment",
  }),
  NodeSpec: shape(model.makeNodeSpec, ["annotations"]),
  Service: shape(model.makeService, ["meta", "spec"], {
    meta: "Meta",
    spec: "ServiceSpec",
    previousSpec: "ServiceSpec",
  }),
  ServiceSpec: shape(model.makeServiceSpec, ["annotations", "task"]),
  Task: shape(model.makeTask, ["meta", "spec", "status", "annotations", "serviceAnnotations"], {
    meta: "Meta",
    networks: "NetworkAttachment",
  }),
  Network: withSpec(model.makeNetwork, "NetworkSpec"),
  NetworkSpec: shape(model.makeNetworkSpec, ["annotations"]),
  NetworkAttachment: shape(model.makeNetworkAttachment, ["network"], { network: "Network" }),
  Cluster: withSpec(model.makeCluster, "ClusterSpec"),
  ClusterSpec: shape(model.makeClusterSpec, ["annotations"]),
  Secret: withSpec(model.makeSecret, "SecretSpec"),
  SecretSpec: shape(model.makeSecretSpec, ["annotations"]),
  Config: withSpec(model.makeConfig, "ConfigSpec"),
  ConfigSpec: shape(model.makeConfigSpec, ["annotations"]),
  Volume: withSpec(model.makeVolume, "VolumeSpec"),
  VolumeSpec: shape(model.makeVolumeSpec, ["annotations"]),
  Resource: shape(model.makeResource, ["meta", "annotations"], { meta: "Meta" }),
  Extension: shape(model.makeExtension, ["meta", "annotations"], { meta: "Meta" }),
  StoreSnapshot: shape(model.makeStoreSnapshot, [], {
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

function shape(make: Shape["make"], required: string[], nested = {}): Shape {
  return { make, required, nested: Object.entries<string>(nested) };
}

function withSpec(make: Shape["make"], spec: string): Shape {
  return shape(make, ["meta", "spec"], { meta: "Meta", spec });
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
