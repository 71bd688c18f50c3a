import test from "ava";
import type { StreamWake } from "../../compat/system/stream-wake.ts";
import { invalidSession, Session } from "../../src/manager/dispatcher/session.ts";
import { Listener } from "../../src/manager/logbroker/listener.ts";
import * as schema from "../../src/manager/store/schema.ts";
import {
  makeEndpoint,
  makePortConfig,
  makeService,
  PortConfig_Protocol,
} from "../../src/model/generated/types.ts";
import { callMethod } from "./released.ts";

const NEVER = new AbortController().signal;

test("compat: the store's portKey has the protocol's number and matches the index", (t) => {
  const port = makePortConfig({ protocol: PortConfig_Protocol.TCP, publishedPort: 80 });
  const service = makeService({ endpoint: makeEndpoint({ ports: [port] }) });
  t.is(callMethod(schema, "portKey", port.protocol, 80), "0/80");
  t.deepEqual(schema.SCHEMAS.service.port?.(service), ["0/80"]);
});

test("compat: the end of a session ends the wake of its feeds", async (t) => {
  const session = new Session("s1", "n1");
  const wake = session.openTaskFeed().wake as StreamWake;
  const waiting = wake.wait();
  t.false(wake.hasEnded);

  session.end(invalidSession());

  await waiting;
  t.true(wake.hasEnded);
  t.throws(() => wake.throwIfEnded(), { message: "session invalid" });
});

test("compat: wake.end ends the messages of a log listener", async (t) => {
  const listener = new Listener();
  const next = listener.messages(NEVER).next();
  (listener.wake as StreamWake).end();
  t.like(await next, { done: true });
});
