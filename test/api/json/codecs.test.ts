import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import test from "ava";
import type { JsonCodec } from "../../../src/api/json/codec/json-codec.ts";
import { node } from "../../../src/api/json/node-json.ts";
import { secretSpec } from "../../../src/api/json/stored-data-json.ts";
import { serviceSpec } from "../../../src/api/json/service-spec/service-spec-json.ts";
import { serviceView } from "../../../src/api/json/service-json.ts";
import { task } from "../../../src/api/json/task-json.ts";
import { ServiceSpecCodec } from "../../../src/wire/generated/codecs.ts";
import { FULL_SPEC } from "../support/full-spec.ts";

/** Loads responses recorded from dockerd 20.10.24 in swarm mode. */
function recorded(name: string): readonly Record<string, unknown>[] {
  const url = new URL(`../../../../test/fixtures/api/${name}.json`, import.meta.url);
  return JSON.parse(readFileSync(fileURLToPath(url), "utf8")) as Record<string, unknown>[];
}

function roundTrip<T>(codec: JsonCodec<T>, value: unknown): string {
  return JSON.stringify(codec.write(codec.read(value, "")));
}

test("services: recorded Docker responses round-trip byte for byte", (t) => {
  for (const value of recorded("services"))
    t.is(roundTrip(serviceView, value), JSON.stringify(value));
});

test("nodes: recorded Docker responses round-trip byte for byte", (t) => {
  for (const value of recorded("nodes")) t.is(roundTrip(node, value), JSON.stringify(value));
});

test("tasks: recorded Docker responses round-trip, with the newer Volumes field added", (t) => {
  for (const value of recorded("tasks")) {
    t.is(roundTrip(task, value), JSON.stringify({ ...value, Volumes: null }));
  }
});

test("secretSpec: accepts base64 with line breaks", (t) => {
  const { data } = secretSpec.read({ Name: "a", Data: "aGVs\r\nbG8=\n" }, "");

  t.is(Buffer.from(data).toString(), "hello");
});

test("serviceSpec: every field round-trips through JSON and protobuf", (t) => {
  const spec = serviceSpec.read(FULL_SPEC, "");
  const stored = ServiceSpecCodec.decode(ServiceSpecCodec.encode(spec));

  t.is(JSON.stringify(serviceSpec.write(stored)), JSON.stringify(FULL_SPEC));
});
