import test from "ava";
import { wrapSyncNetwork } from "../../compat/wrappers/kernel.ts";
import { invalidSession, Session } from "../../src/manager/dispatcher/session.ts";
import { Listener } from "../../src/manager/logbroker/listener.ts";
import * as schema from "../../src/manager/store/schema.ts";
import {
  makeEndpoint,
  makePortConfig,
  makeService,
  makeTask,
  PortConfig_Protocol,
} from "../../src/model/generated/types.ts";
import { explainSilence } from "../../src/manager/orchestrator/explain/explain-waits.ts";
import { viewOf } from "../manager/orchestrator/tasks.ts";
import { callMethod, released } from "./released.ts";

const NEVER = new AbortController().signal;

test("compat: the store's portKey has the protocol's number and matches the index", (t) => {
  const port = makePortConfig({ protocol: PortConfig_Protocol.TCP, publishedPort: 80 });
  const service = makeService({ endpoint: makeEndpoint({ ports: [port] }) });
  t.is(callMethod(schema, "portKey", port.protocol, 80), "0/80");
  t.deepEqual(schema.SCHEMAS.service.port?.(service), ["0/80"]);
});

test("compat: the end of a session ends the wake of its feeds", async (t) => {
  const session = new Session("s1", "n1");
  const { wake } = session.openTaskFeed();
  const waiting = wake.wait();
  t.false(Reflect.get(wake, "hasEnded"));

  session.end(invalidSession());

  await waiting;
  t.true(Reflect.get(wake, "hasEnded"));
  t.throws(() => callMethod(wake, "throwIfEnded"), { message: "session invalid" });
});

test("compat: wake.end ends the messages of a log listener", async (t) => {
  const listener = new Listener();
  const next = listener.messages(NEVER).next();
  callMethod(listener.wake, "end");
  t.like(await next, { done: true });
});

test("compat: a view without clusters and a list of nodes explains a silent task", (t) => {
  const task = makeTask({ id: "t1", nodeId: "n1", slot: 1 });
  const { tasks, services } = viewOf(makeService(), [task]);
  const view = { tasks, services, nodes: { get: () => undefined } };
  t.regex(released(explainSilence)(view, task), /It is replaced when the node has been down/);
});

test("compat: a released kernel receives rules in which @name is always a set", async (t) => {
  const received: string[] = [];
  const kernel = { runRules: async (_: unknown, lines: string[]) => void received.push(...lines) };
  const runRule = wrapSyncNetwork((deps) =>
    deps.kernel.runRules("host", ["@th,64,32 8 ip saddr @peers"], NEVER),
  );
  await released(runRule)({ kernel });
  t.deepEqual(received, ["@ th,64,32 8 ip saddr @peers"]);
});
