import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import test from "ava";
import { readJson } from "../../compat/api/request-body.ts";
import { parseDotEnv } from "../../compat/cli/compose/dot-env.ts";
import * as stack from "../../compat/cli/compose/stack-dialect.ts";
import { authorize } from "../../compat/rpc/authorize.ts";
import { adaptKernel, type ReleasedKernel } from "../../compat/worker/network/released-kernel.ts";
import { queryCredentialHelper } from "../../src/cli/client/credential-helper.ts";
import { parseEnvironmentFile } from "../../src/cli/spec/environment.ts";
import { plainOf, type LocatedMap } from "../../src/features/compose/core/located.ts";
import { Report } from "../../src/features/compose/core/report.ts";
import { makeGenericResource, NodeRole } from "../../src/model/generated/types.ts";
import { GenericPool } from "../../src/scheduler/generic-resources.ts";
import { yaml } from "../features/compose/core/support.ts";
import { released } from "./released.ts";

test("compat: GenericPool.freeCount needs only the kind", (t) => {
  const gpu = makeGenericResource({ namedResourceSpec: { kind: "gpu", value: "a" } });
  const pool = new GenericPool([gpu]);
  t.is(released(pool.freeCount.bind(pool))("gpu"), 1);
});

test("compat: parseDotEnv returns a map, even with an unclosed quote", (t) => {
  const variables = parseDotEnv('A="x y" # note\r\nB="open\nnot a name=1\nexport C=3');
  t.deepEqual(Object.fromEntries(variables), { A: "x y", B: '"open', C: "3" });
});

test("compat: interpolation and merging without a dialect follow a stack's rules", (t) => {
  const report = new Report();
  t.false(stack.interpolate("5 $", () => undefined).ok);
  stack.interpolateAll(yaml("a: 5 $"), "services", () => undefined, report);
  t.like(report.errors, [{ path: "services.a" }]);
  const file = (value: string) => yaml(`services: {web: {labels: [a=${value}]}}`) as LocatedMap;
  t.deepEqual(plainOf(stack.mergeFiles(file("1"), file("2"))), {
    services: { web: { labels: { a: "2" } } },
  });
});

test("compat: parseEnvironmentFile needs no file name", (t) => {
  t.deepEqual(released(parseEnvironmentFile)("A=1\nB\nC", { B: "2" }), ["A=1", "B=2"]);
});

test("compat: credential helpers are skipped without runProgram", async (t) => {
  t.is(await queryCredentialHelper("pass", "registry.example", {} as never), undefined);
});

test("compat: readJson takes its limit in bytes", async (t) => {
  const read = (maxBytes: number): Promise<unknown> => {
    const request = new IncomingMessage(new Socket());
    request.headers = { "content-type": "application/json" };
    request.push('{"a":1}');
    request.push(null);
    return readJson(request, maxBytes);
  };
  t.deepEqual(await read(7), { a: 1 });
  await t.throwsAsync(read(6), { message: /at most 6 bytes/ });
});

test("compat: authorize checks the caller against a rule without isDemoted", (t) => {
  const method = { path: "/test", authorized: [NodeRole.MANAGER] };
  const rule = { organization: "c1", isRemoved: (nodeId: string) => nodeId === "removed" };
  const manager = { nodeId: "n1", organization: "c1", role: NodeRole.MANAGER };
  t.notThrows(() => authorize(method, manager, rule));
  for (const caller of [
    undefined,
    { ...manager, role: NodeRole.WORKER },
    { ...manager, nodeId: "removed" },
  ]) {
    t.throws(() => authorize(method, caller, rule), { code: "permissionDenied" });
  }
});

test("compat: a released kernel receives tuneBridge and its unchanged calls", async (t) => {
  class CallerKernel {
    #mac: string | undefined;
    async tuneBridge(_name: string, mac: string | undefined): Promise<void> {
      this.#mac = mac;
    }
    async fingerprint(): Promise<string | undefined> {
      return this.#mac;
    }
  }
  const kernel = adaptKernel(new CallerKernel() as unknown as ReleasedKernel);
  const { signal } = new AbortController();
  const mac = "02:00:00:00:00:01";
  await kernel.configureBridge({ name: "br0", mac, mtu: 1450, addresses: [] }, signal);
  t.is(await kernel.fingerprint("host", "table", signal), mac);
  t.deepEqual(await kernel.routes(signal), []);
});
