import test from "ava";
import * as fc from "fast-check";
import { ApiError } from "../../src/api/api-error.ts";
import { parseFilters } from "../../src/api/http/filters.ts";
import type { JsonCodec } from "../../src/api/json/codec/json-codec.ts";
import { nodeSpec } from "../../src/api/json/node-json.ts";
import { networkCreateRequest } from "../../src/api/json/network-resource-json.ts";
import { serviceSpec } from "../../src/api/json/service-spec/service-spec-json.ts";
import { configSpec, secretSpec } from "../../src/api/json/stored-data-json.ts";
import { swarmSpec } from "../../src/api/json/swarm-json.ts";
import { executeTemplate } from "../../src/base/template/execute.ts";
import { parseTemplate } from "../../src/base/template/parse.ts";
import { TASK_FUNCTIONS } from "../../src/base/template/task-functions.ts";
import { ServiceSpecCodec } from "../../src/wire/generated/codecs.ts";
import { FULL_SPEC } from "../api/support/full-spec.ts";
import { nearly, stretched } from "../support/mutations.ts";
import { holds } from "../support/properties.ts";

/** Valid request bodies with their codecs. */
const BODIES: Readonly<Record<string, readonly [form: JsonCodec<unknown>, body: unknown]>> = {
  service: [anyCodec(serviceSpec), FULL_SPEC],
  node: [
    anyCodec(nodeSpec),
    { Name: "n", Role: "manager", Availability: "drain", Labels: { a: "b" } },
  ],
  secret: [anyCodec(secretSpec), { Name: "s", Labels: { a: "b" }, Data: "aGVsbG8=" }],
  config: [anyCodec(configSpec), { Name: "c", Data: "aGk=", Templating: { Name: "golang" } }],
  network: [
    anyCodec(networkCreateRequest),
    {
      Name: "n",
      Driver: "overlay",
      IPAM: { Config: [{ Subnet: "10.0.0.0/24" }] },
      Options: { a: "b" },
    },
  ],
  swarm: [
    anyCodec(swarmSpec),
    { Name: "default", Raft: { SnapshotInterval: 10 }, CAConfig: { NodeCertExpiry: 7776e12 } },
  ],
};

/** Erases the value type. This is safe because each codec is used only with its own body. */
function anyCodec<T>(codec: JsonCodec<T>): JsonCodec<unknown> {
  return codec;
}

/** Returns a copy of `value` with the nested member at `path` replaced by `other`. */
function replaceAt(value: unknown, path: readonly number[], other: unknown): unknown {
  const [first, ...rest] = path;
  if (typeof value !== "object" || value === null || first === undefined) return other;
  const entries = Object.entries(value);
  const at = first % (entries.length + 1);
  if (at === entries.length) return other;
  const changed = entries.map(([key, member], index) => [
    key,
    index === at ? replaceAt(member, rest, other) : (member as unknown),
  ]);
  return Array.isArray(value) ? changed.map(([, member]) => member) : Object.fromEntries(changed);
}

function unlessBadRequest<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof ApiError && error.status === 400 && error.message.length > 10)
      return undefined;
    throw error;
  }
}

test("API request bodies: a mutated body is rejected with status 400 or survives a round trip", async (t) => {
  const changed = fc.tuple(
    fc.constantFrom(...Object.keys(BODIES)),
    fc.array(fc.nat(), { minLength: 1, maxLength: 6 }),
    fc.oneof(
      fc.jsonValue(),
      fc.constantFrom(-1, 2 ** 31, 2 ** 53, 1e300, "", "\uD800", [null], { "": 0 }),
    ),
  );
  await holds(
    t,
    fc.property(changed, ([name, path, other]) => {
      const [codec, body] = BODIES[name]!;
      const value = unlessBadRequest(() => codec.read(replaceAt(body, path, other), ""));
      if (value === undefined) return;
      const written = codec.write(value);
      t.deepEqual(codec.write(codec.read(written, "")), written);
      // An accepted spec must be encodable.
      if (name === "service")
        ServiceSpecCodec.encode(value as Parameters<typeof ServiceSpecCodec.encode>[0]);
    }),
    3_000,
  );
});

test("API filters: a mutated filter is rejected with status 400 or contains only strings", async (t) => {
  const valid = fc
    .dictionary(fc.constantFrom("name", "label", "id"), fc.dictionary(fc.string(), fc.boolean()))
    .map((filters) => JSON.stringify(filters));
  await holds(
    t,
    fc.property(fc.oneof(valid, nearly(valid), fc.json()), (text) => {
      const filters =
        unlessBadRequest(() => parseFilters(text)) ?? new Map<string, readonly string[]>();
      return [...filters.values()].flat().every((each) => typeof each === "string");
    }),
    1_000,
  );
});

const TEMPLATES = [
  "{{.ID}} {{ .Name | upper }} {{json .Labels}}",
  '{{range $k, $v := .Labels}}{{$k}}={{$v | printf "%-5s|%q"}};{{else}}none{{end}}',
  '{{if and .On (not .Empty)}}{{index .Labels "a"}}{{else if eq .Name "web"}}2{{end}}',
  '{{with .Deep}}{{.Text | truncate 3}}{{end}}{{/* why */}}{{- pad .ID 1 2 -}} {{"\\u00e9"}}',
  '{{$x := (index (split .Name "-") 0)}}{{len $x}} {{join .List ","}} {{title `a b`}}',
];
const VALUE = {
  ID: "abc",
  Name: "web-1",
  On: true,
  Empty: "",
  Count: 3,
  List: ["x", "y"],
  Labels: { a: "1", b: "2" },
  Deep: { Text: "down" },
};

/** Parses and executes a template. Either step may return an error, but must not throw. */
function rendersOrRejects(text: string): boolean {
  const template = parseTemplate(text);
  if (!template.ok) return template.error !== "";
  return [{}, TASK_FUNCTIONS].every((functions) => {
    const result = executeTemplate(template.value, VALUE, { strict: false, functions });
    return result.ok || result.error !== "";
  });
}

test("templates: a mutated template is rendered or rejected with a reason", async (t) => {
  await holds(t, fc.property(nearly(fc.constantFrom(...TEMPLATES)), rendersOrRejects), 3_000);
});

test("templates: very long input does not hang the parser", (t) => {
  for (const text of TEMPLATES.flatMap((each) => stretched(each))) t.true(rendersOrRejects(text));
});
