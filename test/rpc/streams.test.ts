import { getEventListeners } from "node:events";
import test from "ava";
import { OperationalError, errorCodeOf } from "../../src/base/errors.ts";
import {
  makeHeartbeatResponse,
  makeListenSubscriptionsRequest,
  makePublishLogsResponse,
  makeSubscriptionMessage,
} from "../../src/model/generated/types.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { serve } from "../../src/system/rpc.ts";
import { DispatcherService, LogBrokerService } from "../../src/wire/generated/services.ts";
import { TurnCounter } from "../support/turn-counter.ts";
import { dial, framed, listen, never, rawCall, rawSession, until, worker } from "./lab.ts";
import { publish, reader } from "./routes.ts";

test("streams: cancellation or a lost connection aborts the reader of a client stream", async (t) => {
  const { route, ends, read } = reader();
  const { address } = await listen(t, { routes: [route] });
  const controller = new AbortController();
  const cancelled = dial(t, worker, address).clientStream(LogBrokerService.PublishLogs, {
    signal: controller.signal,
  });
  await cancelled.send(publish("a"));
  await until(() => read.length === 1, "the first message");
  controller.abort();
  await until(() => ends.length === 1, "the end of a cancelled stream");
  t.is(errorCodeOf(await t.throwsAsync(cancelled.send(publish("b")))), "cancelled");
  t.is(errorCodeOf(await t.throwsAsync(cancelled.finish())), "cancelled");

  const connection = rawSession(t, address, worker);
  const call = connection.request({
    ":method": "POST",
    ":path": route.method.path,
    "content-type": "application/grpc",
    te: "trailers",
  });
  call.on("error", () => undefined);
  call.write(framed(route.method.request.encode(publish("c"))));
  await until(() => read.length === 2, "the second stream's message");
  connection.destroy();
  await until(() => ends.length === 2, "the end of a broken connection's stream");
  t.deepEqual(ends, ["cancelled true", "cancelled true"]);
});

test("streams: a cancelled stream never appears complete to the server", async (t) => {
  const { route, ends } = reader();
  const { address } = await listen(t, { routes: [route] });
  const channel = dial(t, worker, address);
  let endedCount = 0;
  for (let round = 0; round < 120; round++) {
    const controller = new AbortController();
    const stream = channel.clientStream(LogBrokerService.PublishLogs, {
      signal: controller.signal,
    });
    for (let sent = 0; sent < round % 4; sent++) await stream.send(publish("x".repeat(round * 20)));
    // Cancel before, during and after delivery.
    if (round % 3 > 0) await realClock.sleep(round % 3, never);
    controller.abort();
    await t.throwsAsync(stream.finish());
    endedCount = ends.length;
  }

  t.true(endedCount > 20);
  t.deepEqual(
    ends.filter((end) => end !== "cancelled true"),
    [],
  );
});

test("streams: closing the channel after an abort does not throw", async (t) => {
  const { route, ends, read } = reader();
  const { address } = await listen(t, { routes: [route] });
  const channel = dial(t, worker, address);
  const controller = new AbortController();
  const stream = channel.clientStream(LogBrokerService.PublishLogs, { signal: controller.signal });
  await stream.send(publish("a"));
  await until(() => read.length === 1, "the first message");

  controller.abort();
  t.notThrows(() => channel.close());

  await t.throwsAsync(stream.finish());
  await until(() => ends.length === 1, "the end of the cancelled stream");
  t.deepEqual(ends, ["cancelled true"]);
});

test("streams: the server may respond before a client stream ends", async (t) => {
  const { route } = reader();
  const { address } = await listen(t, { routes: [route] });
  const channel = dial(t, worker, address);
  const controller = new AbortController();
  const open = (): ReturnType<typeof channel.clientStream<unknown, unknown>> =>
    channel.clientStream(route.method as typeof LogBrokerService.PublishLogs, {
      signal: controller.signal,
    });

  const answered = open();
  await answered.send(publish("enough"));
  for (let index = 0; index < 100; index++) await answered.send(publish("x".repeat(10_000)));
  await t.notThrowsAsync(answered.finish());

  const refused = open();
  await refused.send(publish("bad"));
  const error = await t.throwsAsync(
    async () => {
      for (;;) await refused.send(publish("x".repeat(10_000)));
    },
    { instanceOf: OperationalError, message: "no such subscription" },
  );
  t.is(error.code, "notFound");
  await t.throwsAsync(refused.finish(), { message: "no such subscription" });
  t.is(getEventListeners(controller.signal, "abort").length, 0);
});

test("streams: a slow server applies backpressure to a client stream", async (t) => {
  let letRead: () => void = () => undefined;
  const mayRead = new Promise<void>((resolve) => (letRead = resolve));
  const slow = serve(LogBrokerService.PublishLogs, async (messages) => {
    await mayRead;
    for await (const _message of messages);
    return makePublishLogsResponse();
  });
  const { address } = await listen(t, { routes: [slow] });
  const stream = dial(t, worker, address).clientStream(LogBrokerService.PublishLogs, {
    signal: never,
  });
  let sent = 0;
  const sending = (async () => {
    for (; sent < 200; sent++) await stream.send(publish("x".repeat(100_000)));
  })();

  await realClock.sleep(300, never);
  t.true(sent < 150, `${sent} messages of 100 kB were sent although the server is not reading`);
  letRead();
  await sending;
  await t.notThrowsAsync(stream.finish());
});

test("streams: leaving a server stream early aborts its handler", async (t) => {
  const ended: string[] = [];
  const endless = serve(
    LogBrokerService.ListenSubscriptions,
    async function* (_request, { signal }) {
      try {
        for (;;) {
          yield makeSubscriptionMessage({ id: "x" });
          await realClock.sleep(1, signal);
        }
      } finally {
        ended.push(String(signal.aborted));
      }
    },
  );
  const { address } = await listen(t, { routes: [endless] });
  const controller = new AbortController();

  for await (const { id } of dial(t, worker, address).serverStream(
    LogBrokerService.ListenSubscriptions,
    makeListenSubscriptionsRequest(),
    { signal: controller.signal },
  )) {
    t.is(id, "x");
    break;
  }

  await until(() => ended.length === 1, "the handler's end");
  t.deepEqual(ended, ["true"]);
  t.is(getEventListeners(controller.signal, "abort").length, 0);
});

test("streams: a handler's error arrives after its earlier messages", async (t) => {
  const failing = serve(LogBrokerService.ListenSubscriptions, async function* () {
    yield makeSubscriptionMessage({ id: "first" });
    throw new OperationalError("aborted", "Leadership was lost");
  });
  const { address } = await listen(t, { routes: [failing] });
  const got: string[] = [];

  const error = await t.throwsAsync(
    async () => {
      for await (const { id } of dial(t, worker, address).serverStream(
        LogBrokerService.ListenSubscriptions,
        makeListenSubscriptionsRequest(),
        { signal: never },
      ))
        got.push(id);
    },
    { instanceOf: OperationalError, message: "Leadership was lost" },
  );
  t.is(error.code, "aborted");
  t.deepEqual(got, ["first"]);
});

test.serial("streams: a burst of heartbeats is served over several turns", async (t) => {
  const served = new TurnCounter();
  const route = serve(DispatcherService.Heartbeat, async () => {
    served.add();
    return makeHeartbeatResponse();
  });
  const connection = rawSession(t, (await listen(t, { routes: [route] })).address, worker);
  const call = (): Promise<unknown> =>
    rawCall(connection, route.method.path, framed(new Uint8Array()));
  await call();

  await Promise.all(Array.from({ length: 600 }, call));

  t.is(served.total, 601);
  // The counter may see two batches as one turn.
  t.true(served.maxPerTurn < 400, String(served.maxPerTurn));
});
