import { readFileSync } from "node:fs";
import test from "ava";
import { loadSchema, type Definition, type Field } from "../../tools/protos/schema.ts";

// A field in `wire.json`, the reference schema extracted from Swarm's protocol.
interface ReferenceField {
  readonly number: number;
  readonly name: string;
  readonly type: string;
  readonly oneof?: string;
  readonly deprecated?: boolean;
}
interface ReferenceMethod {
  readonly name: string;
  readonly request: string;
  readonly response: string;
  readonly authorized: string;
}
interface ReferenceDefinition {
  readonly kind: "message" | "enum" | "service";
  readonly name: string;
  readonly fields?: readonly ReferenceField[];
  readonly values?: Readonly<Record<string, number>>;
  readonly methods?: readonly ReferenceMethod[];
}

const reference = JSON.parse(
  readFileSync("test/fixtures/wire.json", "utf8"),
) as readonly ReferenceDefinition[];
const schema = loadSchema("proto");
const definitions = new Map(schema.map((definition) => [definition.name, definition]));
const typeNames = new Set([...definitions.keys(), ...reference.map(({ name }) => name)]);

/** Resolves a type name from the innermost scope outwards, as protobuf does. */
function resolve(type: string, scope: string): string {
  if (typeNames.has(type) || type.startsWith("google.")) return type;
  const parts = scope.split(".");
  for (let length = parts.length; length > 0; length--) {
    const candidate = [...parts.slice(0, length), type].join(".");
    if (typeNames.has(candidate)) return candidate;
  }
  return type;
}

function resolveFieldType(type: string, scope: string): string {
  const map = /^map<(\w+),(.+)>$/.exec(type);
  if (map) return `map<${map[1]},${resolve(map[2] ?? "", scope)}>`;
  if (type.startsWith("repeated ")) return `repeated ${resolve(type.slice(9), scope)}`;
  return resolve(type, scope);
}

function describe(field: Field): string {
  const type =
    field.mapKey !== undefined
      ? `map<${field.mapKey},${field.type}>`
      : `${field.repeated ? "repeated " : ""}${field.type}`;
  return line({ ...field, type, ...(field.oneof === undefined ? {} : { oneof: field.oneof }) });
}

function line(field: { [K in keyof ReferenceField]?: ReferenceField[K] | undefined }): string {
  const oneof = field.oneof === undefined ? "" : ` oneof ${field.oneof}`;
  return `${field.number} ${field.name}: ${field.type}${oneof}${field.deprecated ? " deprecated" : ""}`;
}

function find<K extends Definition["kind"]>(
  kind: K,
  name: string,
): Extract<Definition, { kind: K }> | undefined {
  const found = definitions.get(name);
  return found?.kind === kind ? (found as Extract<Definition, { kind: K }>) : undefined;
}

test("proto: message fields, numbers, types and oneofs match Swarm's", (t) => {
  const messages = reference.filter(({ kind }) => kind === "message");
  t.is(messages.length, 287);
  for (const { name, fields = [] } of messages) {
    const message = find("message", name);
    const expected = fields.map((field) =>
      line({ ...field, type: resolveFieldType(field.type, name) }),
    );
    t.deepEqual(message?.fields.map(describe).sort(), expected.sort(), name);
  }
});

test("proto: enum values match Swarm's", (t) => {
  const enums = reference.filter(({ kind }) => kind === "enum");
  t.is(enums.length, 42);
  for (const { name, values } of enums) t.deepEqual(find("enum", name)?.values, values, name);
});

test("proto: service methods, streams and authorized roles match Swarm's", (t) => {
  const services = reference.filter(({ kind }) => kind === "service");
  t.is(services.length, 11);
  for (const { name, methods = [] } of services) {
    const actual = find("service", name)?.methods.map((method) => ({
      name: method.name,
      request: `${method.requestStream ? "stream " : ""}${method.request}`,
      response: `${method.responseStream ? "stream " : ""}${method.response}`,
      authorized: method.authorized,
    }));
    const expected = methods.map((method) => ({
      ...method,
      request: resolveStreamed(method.request, name),
      response: resolveStreamed(method.response, name),
    }));
    t.deepEqual(actual, expected, name);
  }
});

function resolveStreamed(type: string, scope: string): string {
  const stream = type.startsWith("stream ");
  return `${stream ? "stream " : ""}${resolve(stream ? type.slice(7) : type, scope)}`;
}

test("proto: Swarm's packages contain no additional definitions", (t) => {
  const referenceNames = new Set(reference.map(({ name }) => name));
  // The engines' gossip protocol is separate from the manager protocol.
  const others = ["google.", "skein.", "networkdb.", "libnetwork."];
  const extra = [...definitions.keys()].filter(
    (name) => !referenceNames.has(name) && !others.some((prefix) => name.startsWith(prefix)),
  );
  t.deepEqual(extra, []);
});

test("proto: lists that Go peers write unpacked are written unpacked", (t) => {
  const unpacked = schema.flatMap((definition) =>
    definition.kind !== "message" || definition.name.startsWith("raftpb.")
      ? []
      : definition.fields
          .filter(isNumberList)
          .filter((field) => !field.packed)
          .map((field) => `${definition.name.replace("docker.swarmkit.v1.", "")}.${field.name}`),
  );
  t.deepEqual(unpacked.sort(), [
    "ClusterSnapshot.removed",
    "JoinResponse.removed_members",
    "ListNodesRequest.Filters.memberships",
    "ListNodesRequest.Filters.roles",
    "ListTasksRequest.Filters.desired_states",
    "LogSubscriptionOptions.streams",
  ]);
});

function isNumberList(field: Field): boolean {
  const isNumber =
    field.typeKind === "enum" ||
    (field.typeKind === "scalar" && field.type !== "string" && field.type !== "bytes");
  return field.repeated && isNumber;
}
