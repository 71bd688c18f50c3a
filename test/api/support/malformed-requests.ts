import { apiDocument } from "./all-routes.ts";
import type { JsonSchema } from "../../../src/api/json/codec/schema.ts";
import { must } from "../../../src/base/assert.ts";
import { Prng } from "../../../src/base/prng.ts";
import { chance } from "../../support/random.ts";

/** A request with one malformed or extreme value. Seed and number are enough to generate it again. */
export interface MalformedRequest {
  readonly seed: number;
  readonly number: number;
  readonly method: string;
  /** OpenAPI path. `{id}` is replaced with an existing object's id. */
  readonly path: string;
  /** Describes the modified field and its value. */
  readonly fault: string;
  readonly body: string;
}

/** These routes would change the cluster's membership. */
const EXCLUDED = /\/(init|join|leave|restore-from)$/;

type Json = Readonly<Record<string, unknown>>;

interface BodyRoute {
  readonly method: string;
  readonly path: string;
  readonly schema: JsonSchema;
}

interface ApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, BodyOperation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, JsonSchema>> };
}

interface BodyOperation {
  readonly requestBody?: {
    readonly content: { readonly "application/json": { readonly schema: JsonSchema } };
  };
}

const DOCUMENT = apiDocument() as ApiDocument;

/** Every route of the API's description that reads a body. */
export const BODY_ROUTES: readonly BodyRoute[] = Object.entries(DOCUMENT.paths).flatMap(
  ([path, operations]) =>
    Object.entries(operations).flatMap(([method, { requestBody }]) => {
      if (requestBody === undefined || EXCLUDED.test(path)) return [];
      const { schema } = requestBody.content["application/json"];
      return [{ method: method.toUpperCase(), path, schema }];
    }),
);

/** Valid bodies, of which one value is replaced; `{}` for other routes. */
const VALID: Readonly<Record<string, (name: string) => Json>> = {
  "/services/create": service,
  "/services/{id}/update": () => service("{name}"),
  "/networks/create": (name) => ({ Name: name, Driver: "overlay" }),
  "/secrets/create": (name) => ({ Name: name, Data: "YQ==" }),
  "/secrets/{id}/update": () => ({ Name: "{name}" }),
  "/configs/create": (name) => ({ Name: name, Data: "YQ==" }),
  "/configs/{id}/update": () => ({ Name: "{name}" }),
  "/nodes/{id}/update": () => ({ Role: "manager", Availability: "active" }),
};

function service(name: string): Json {
  return {
    Name: name,
    TaskTemplate: { ContainerSpec: { Image: "rig.invalid/busybox", Command: ["sleep", "1000"] } },
    Mode: { Replicated: { Replicas: 0 } },
  };
}

type Value = readonly [description: string, json: string];

const asIs = (json: string): Value => [json, json];
const long = (text: string, count: number): Value => [
  `${count} times ${text} in quotes`,
  `"${text.repeat(count)}"`,
];
const nested = (open: string, close: string, depth: number): Value => [
  `${open} nested ${depth} times`,
  `${open.repeat(depth)}1${close.repeat(depth)}`,
];
const wide = (item: string, count: number): Value => [
  `a list of ${count} times ${item}`,
  `[${Array<string>(count).fill(item).join()}]`,
];
const MANY_KEYS = Array.from({ length: 10_000 }, (_, index) => `"k${index}":"v"`);

const STRINGS: readonly Value[] = [
  ...[String.raw`"\ud800"`, String.raw`"a\udc00b"`, String.raw`"\u0000"`].map(asIs),
  ...[String.raw`"/a{{\"\\ud800\"}}"`, `"{{.Nobody.Name}}"`].map(asIs),
  ...[`"__proto__"`, `"constructor"`, `"../../etc/passwd"`, `" "`, `""`].map(asIs),
  ...[
    long("x", 100_000),
    long("😀✓", 30_000),
    long("a.", 50_000),
    long("{{.Node.Hostname}} ", 5_000),
  ],
  ...[long("{{if 1}}", 10_000), long("{{(", 30_000), long("{{1}}", 50_000)],
];
const NUMBERS: readonly Value[] = [
  ...["-1", "0.5", "1e308", "1e400", "2147483648", "9007199254740991", "9007199254740993"],
  ...["9223372036854775807", "18446744073709551616"],
].map(asIs);
const OTHERS: readonly Value[] = [
  ...["null", "true", "[]", "{}", "[null]"].map(asIs),
  asIs('{"__proto__":"a","constructor":"b","toString":"c"}'),
  asIs(String.raw`{"\ud800":"\udc00"}`),
  ...[nested("[", "]", 50_000), nested('{"a":', "}", 50_000)],
  ...[wide("1", 100_000), wide(`"a"`, 100_000), wide("{}", 50_000)],
  ["an object of 10000 members", `{${MANY_KEYS.join()}}`],
  long("✓", 600_000),
];
/** Replacements for the entire body. */
const BODIES: readonly Value[] = [
  ...OTHERS,
  ...["", "{", "{}{}", "nonsense", '"text"', "5"].map(asIs),
  long("x", 9_000_000),
];
/** One in this many requests has its entire body replaced. */
const WHOLE = 8;

/**
 * Regression cases. Sent through a follower, these crashed or stalled the leader, or blocked the
 * connection to it.
 */
export const REPORTED: readonly MalformedRequest[] = [
  {
    fault: "two mounts with half a character in a template",
    container: { Mounts: [1, 2].map(() => ({ Target: String.raw`/a{{"\ud800"}}` })) },
  },
  {
    fault: "a wrong template in a long variable",
    container: { Env: [`A={{.Nobody}}${"✓".repeat(100_000)}`, `B={{${"✓".repeat(50_000)}}}`] },
  },
  {
    fault: "a host name of 40,000 words",
    container: { Hostname: `{{${"word ".repeat(40_000)}}}` },
  },
].map(({ fault, container }, number) => {
  const TaskTemplate = { ContainerSpec: { Image: "rig.invalid/busybox", ...container } };
  const body = JSON.stringify({ Name: "reported", TaskTemplate });
  return { seed: 0, number, method: "POST", path: "/services/create", fault, body };
});

/** Generates requests for one seed, cycling through the routes. */
export function malformedRequests(seed: number, count: number): readonly MalformedRequest[] {
  return Array.from({ length: count }, (_, number) => malformedRequest(seed, number));
}

export function malformedRequest(seed: number, number: number): MalformedRequest {
  const prng = new Prng(seed * 1_000_003 + number);
  const route = must(BODY_ROUTES[number % BODY_ROUTES.length], "there are routes");
  const { method, path, schema } = route;
  const request = { seed, number, method, path };
  if (prng.below(WHOLE) === 0) {
    const [description, json] = prng.pick(BODIES);
    return { ...request, fault: `the body = ${description}`, body: json };
  }
  const { at, type } = prng.pick(fieldsOf(schema));
  const [description, json] = prng.pick(valuesFor(type, prng));
  const valid = VALID[path]?.(`m-${seed}-${number}`) ?? {};
  const body = JSON.stringify(replaced(valid, schema, at));
  return {
    ...request,
    fault: `${at.join(".")} = ${description}`,
    body: body.replace(`"${MARK}"`, () => json),
  };
}

/** Prefers values of the field's type, because they get past the JSON decoder. */
function valuesFor(type: JsonSchema["type"], prng: Prng): readonly Value[] {
  if (chance(prng, 0.25)) return [...STRINGS, ...NUMBERS, ...OTHERS];
  if (type === "string") return STRINGS;
  return type === "integer" || type === "number" ? NUMBERS : OTHERS;
}

const MARK = "the value that is replaced";

interface Field {
  /** Field path. "0" is an array element, "key" a map entry. */
  readonly at: readonly string[];
  readonly type: JsonSchema["type"];
}

function resolved(schema: JsonSchema): JsonSchema {
  const name = schema.$ref?.split("/").at(-1);
  return name === undefined ? schema : (DOCUMENT.components.schemas[name] ?? {});
}

/** Lists the schema's direct children. */
function membersOf(schema: JsonSchema): readonly (readonly [string, JsonSchema])[] {
  const { properties, items, additionalProperties, anyOf } = resolved(schema);
  return [
    ...Object.entries(properties ?? {}),
    ...(items ? [["0", items] as const] : []),
    ...(additionalProperties ? [["key", additionalProperties] as const] : []),
    ...(anyOf ?? []).flatMap(membersOf),
  ];
}

function fieldsOf(schema: JsonSchema, at: readonly string[] = []): readonly Field[] {
  return membersOf(schema).flatMap(([name, member]) => {
    const field = [...at, name];
    return [{ at: field, type: resolved(member).type }, ...fieldsOf(member, field)];
  });
}

/**
 * Sets the field at the path to `MARK`, creating missing parents. New array elements get sample
 * values.
 */
function replaced(value: unknown, schema: JsonSchema, [name, ...rest]: readonly string[]): unknown {
  if (name === undefined) return MARK;
  const member = membersOf(schema).find(([known]) => known === name)?.[1] ?? {};
  if (resolved(schema).type === "array") {
    const element: unknown = Array.isArray(value) ? value[0] : undefined;
    return [replaced(element ?? sampleOf(member), member, rest)];
  }
  const members = typeof value === "object" && value !== null ? (value as Json) : {};
  return { ...members, [name]: replaced(members[name], member, rest) };
}

/** Builds a minimal value that matches the schema. */
function sampleOf(schema: JsonSchema): unknown {
  const { type, enum: words, properties, minimum = 0 } = resolved(schema);
  if (words) return words[0];
  if (type === "string") return "a";
  if (type === "integer" || type === "number") return Math.max(minimum, 0);
  if (type === "boolean") return false;
  if (type === "array") return [];
  return Object.fromEntries(
    Object.entries(properties ?? {}).map(([name, member]) => [name, sampleOf(member)]),
  );
}
