import test from "ava";
import { ApiScene, type HttpResponse } from "../support/api-scene.ts";

test("request body: lone surrogates become U+FFFD, and escaped backslashes are preserved", async (t) => {
  await using scene = await ApiScene.managing();
  const body = String.raw`{"Name":"odd","Data":"YQ==","Labels":{
    "a":"\ud800x","b":"\udc00\uD83D\uDE00","c":"\\ud800","\ud800":"key","__proto__":"d","constructor":"e"
  }}`;

  const { status } = await scene.request({ method: "POST", path: "/secrets/create", body });

  t.is(status, 201);
  const { Spec } = (await scene.get("/secrets/odd")).json() as { Spec: { Labels: object } };
  const labels = { a: "\ufffdx", b: "\ufffd😀", c: String.raw`\ud800`, constructor: "e" };
  t.deepEqual(Object.entries(Spec.Labels), [
    ["__proto__", "d"],
    ...Object.entries(labels),
    ["\ufffd", "key"],
  ]);
});

const MIB = 2 ** 20;
const TEXT = { "Content-Type": "application/json" };

/** Builds a service spec with an environment variable of `bytes` bytes. */
function serviceOf(bytes: number, name = "large"): object {
  const Env = [`A=${"x".repeat(bytes)}`];
  return { Name: name, TaskTemplate: { ContainerSpec: { Image: "busybox", Env } } };
}

test("request body: 64-bit integers are exact, and range errors name the field", async (t) => {
  await using scene = await ApiScene.managing();
  const spec = (memory: string, attempts: string, delay: string): string =>
    `{"Name":"exact","Mode":{"Replicated":{"Replicas":0}},"TaskTemplate":{"ContainerSpec":{"Image":"busybox",
      "Ulimits":[{"Name":"nofile","Soft":${memory},"Hard":${memory}}]},
      "Resources":{"Limits":{"MemoryBytes":${memory}}},
      "RestartPolicy":{"Delay":${delay},"MaxAttempts":${attempts}}}}`;
  const create = { method: "POST", path: "/services/create" };
  const [int64, uint64] = ["9223372036854775807", "18446744073709551615"];

  const created = await scene.request({ ...create, body: spec(int64, uint64, int64) });
  t.is(created.status, 201, created.text);
  const { text } = await scene.get("/services/exact");
  for (const field of [`"MemoryBytes":${int64}`, `"Soft":${int64}`, `"Delay":${int64}`]) {
    t.true(text.includes(field), field);
  }
  t.true(text.includes(`"MaxAttempts":${uint64}`));

  for (const [body, field] of [
    [spec(uint64, "0", "0"), "Ulimits[0].Hard of type int64"],
    [spec("0", "18446744073709551616", "0"), "RestartPolicy.MaxAttempts of type uint64"],
    [spec("0", "-9007199254740993", "0"), "RestartPolicy.MaxAttempts of type uint64"],
    [spec("0", "0", uint64), "RestartPolicy.Delay of type time.Duration"],
  ] as const) {
    const refused = await scene.request({ ...create, body });
    t.is(refused.status, 400);
    t.true(refused.text.includes(field), refused.text);
  }
  const many = { Name: "many", TaskTemplate: { ContainerSpec: { Image: "busybox" } } };
  const body = JSON.stringify({ ...many, Mode: { Replicated: { Replicas: 1 } } });
  const refused = await scene.request({ ...create, body: body.replace(":1}", `:${uint64}}`) });
  t.is(refused.status, 400);
  t.regex(refused.text, /must be at most 100000, and 18446744073709551615 were requested/);
});

test("request body: is accepted at the route's limits and rejected above them", async (t) => {
  await using scene = await ApiScene.managing();
  const { ID } = ((await scene.get("/nodes")).json() as readonly [{ ID: string }])[0];
  const node = `/nodes/${ID}/update?version=0`;
  const padded = (bytes: number): string => `{"Role":"nobody"}`.padEnd(bytes);
  const nested = (depth: number): string =>
    `{"Role":"nobody","Other":${"[".repeat(depth - 1)}${"]".repeat(depth - 1)}}`;
  const wide = (count: number): string =>
    `{"Role":"nobody","Other":[${Array<string>(count - 2)
      .fill("{}")
      .join()}]}`;
  const cases: readonly (readonly [path: string, body: string, answer: RegExp])[] = [
    [node, padded(MIB / 2), /invalid Role/],
    [node, padded(MIB / 2 + 1), /request body too large: it must be at most 524288 bytes/],
    [node, padded(10 * MIB), /request body too large: it must be at most 524288 bytes/],
    ["/services/create", padded(2 * MIB), /mismatched Runtime/],
    ["/services/create", padded(2 * MIB + 1), /it must be at most 2097152 bytes/],
    ["/services/create", padded(20 * MIB), /it must be at most 2097152 bytes/],
    [node, nested(100), /invalid Role/],
    [node, nested(101), /invalid JSON: it is nested deeper than 100 levels/],
    [node, nested(1000), /invalid JSON: it is nested deeper than 100 levels/],
    [node, wide(100_000), /invalid Role/],
    [node, wide(100_001), /invalid JSON: it has more than 100000 objects and lists/],
    ["/secrets/create", wide(600_000), /invalid JSON: it has more than 100000 objects and lists/],
  ];
  for (const [path, body, answer] of cases) {
    const { status, text } = await scene.request({ method: "POST", path, body, headers: TEXT });
    t.is(status, 400, String(answer));
    t.regex(text, answer);
  }
});

test("request body: exceeding the transaction limit yields a 400 that names the limit and the field", async (t) => {
  await using scene = await ApiScene.managing();
  const Labels = { a: "✓".repeat(550_000) };
  const secret = await scene.post("/secrets/create", { Name: "large", Data: "YQ==", Labels });
  t.is(secret.status, 400);
  t.regex(
    secret.text,
    /transaction is too large: it has \d+ bytes, and at most 1572864 are possible/,
  );
  t.regex(secret.text, /The largest field is Labels\.a"/);

  const service = await scene.post("/services/create", serviceOf(1.25 * MIB));
  t.is(service.status, 400);
  t.regex(service.text, /its spec has \d+ bytes, and at most 1310720 are possible/);
  t.regex(service.text, /The largest field is TaskTemplate\.ContainerSpec\.Env"/);
  t.deepEqual((await scene.get("/services")).json(), []);
});

test("request body: the service size limit covers the current and the previous spec", async (t) => {
  await using scene = await ApiScene.managing();
  const update = async (bytes: number): Promise<HttpResponse> => {
    const { Version } = (await scene.get("/services/large")).json() as {
      Version: { Index: number };
    };
    return scene.post(`/services/large/update?version=${Version.Index}`, serviceOf(bytes));
  };
  t.is((await scene.post("/services/create", serviceOf(1.2 * MIB))).status, 201);

  const refused = await update(0.1 * MIB);
  t.is(refused.status, 400);
  t.regex(
    refused.text,
    /the previous one, which is kept for rollbacks, have \d+ bytes, and at most/,
  );
  t.is((await update(0.01 * MIB)).status, 200);
  t.is((await update(1.2 * MIB)).status, 200);
});
