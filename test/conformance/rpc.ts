import { getEventListeners } from "node:events";
import type { ExecutionContext } from "ava";
import { OperationalError, type ErrorCode } from "../../src/base/errors.ts";
import { NodeRole } from "../../src/model/generated/types.ts";
import type { Clock } from "../../src/system/clock.ts";
import type { Channel, ClientStream, Route } from "../../src/system/rpc.ts";
import {
  ANYONE,
  COUNT,
  ECHO,
  HANG,
  JOIN,
  LARGE,
  LISTEN,
  MANAGERS,
  RecordingServer,
  UNKNOWN,
} from "./rpc-server.ts";

/** Channels to a server in cluster `CLUSTER` that serves the test routes. */
export interface RpcUnderTest {
  /** Authenticated as worker `w1`. */
  readonly worker: Channel;
  /** Has no client certificate. */
  readonly anonymous: Channel;
  /** Dials an address without a server. */
  readonly unreachable: Channel;
  readonly clock: Clock;
  readonly run: <T>(work: () => Promise<T>) => Promise<T>;
}

export type RegisterTest = (title: string, body: (t: ExecutionContext) => Promise<void>) => void;

export const CLUSTER = "cluster1";

/** More messages than any transport buffers. */
const MESSAGE_COUNT = 300;

interface RpcFixture {
  readonly t: ExecutionContext;
  readonly server: RecordingServer;
  readonly rpc: RpcUnderTest;
  /** Aborts the test's calls. */
  readonly controller: AbortController;
  readonly until: (condition: () => boolean, what: string) => Promise<void>;
  /** Asserts that `work` rejects with `code` and, optionally, `message`. */
  readonly fails: (work: Promise<unknown>, code: ErrorCode, message?: RegExp) => Promise<void>;
}

/** Registers the tests that every RPC transport must pass. */
export function rpcConformance(
  name: string,
  register: RegisterTest,
  underTest: (t: ExecutionContext, routes: readonly Route[]) => Promise<RpcUnderTest>,
): void {
  const check = (behaviour: string, body: (fixture: RpcFixture) => Promise<void>): void => {
    register(`${name} rpc: ${behaviour}`, async (t) => {
      const server = new RecordingServer();
      const rpc = await underTest(t, server.routes);
      server.clock = rpc.clock;
      const controller = new AbortController();
      const until = async (condition: () => boolean, what: string): Promise<void> => {
        for (let turn = 0; turn < 6_000 && !condition(); turn++) {
          await rpc.clock.sleep(10, new AbortController().signal);
        }
        t.true(condition(), what);
      };
      const fails = async (
        work: Promise<unknown>,
        code: ErrorCode,
        message = /./,
      ): Promise<void> => {
        const error = await t.throwsAsync(work, { instanceOf: OperationalError, message });
        t.is(error.code, code, error.message);
      };
      await rpc.run(() => body({ t, server, rpc, controller, until, fails }));
      t.is(
        getEventListeners(controller.signal, "abort").length,
        0,
        "a call left a listener behind",
      );
    });
  };
  unaryCalls(check);
  serverStreams(check);
  clientStreams(check);
}

type Check = (behaviour: string, body: (fixture: RpcFixture) => Promise<void>) => void;

const echo = (channel: Channel, { signal }: AbortController, text: string): Promise<string> =>
  channel.unary(ECHO, text, { signal });

function unaryCalls(check: Check): void {
  check("a unary call returns the response and passes the caller's identity", async (fixture) => {
    const { t, server, rpc, controller } = fixture;
    const metadata = { "some-key": "some value" };

    t.is(await rpc.worker.unary(ECHO, "hällo", { signal: controller.signal, metadata }), "hällo!");
    t.is(await echo(rpc.worker, controller, ""), "!");
    t.like(server.calls[0]?.caller, { nodeId: "w1", role: NodeRole.WORKER, organization: CLUSTER });
    t.is(server.calls[0]?.metadata["some-key"], "some value");
    t.regex(server.calls[0]?.remoteAddress ?? "", /^[^:]+:\d+$/);
  });

  check("a handler's error keeps its code and message", async ({ rpc, controller, fails }) => {
    await fails(echo(rpc.worker, controller, "refuse"), "failedPrecondition", /^Not now: später$/);
    await fails(echo(rpc.worker, controller, "malformed"), "invalidArgument", /^Malformed text$/);
  });

  check("unauthorized callers and unknown methods are rejected", async (fixture) => {
    const { t, rpc, controller, fails } = fixture;
    const { signal } = controller;

    t.is(await rpc.anonymous.unary(ANYONE, "a", { signal }), "a");
    await fails(echo(rpc.anonymous, controller, "a"), "permissionDenied");
    await fails(rpc.worker.unary(MANAGERS, "a", { signal }), "permissionDenied", /manager/);
    await fails(rpc.worker.unary(UNKNOWN, "a", { signal }), "unimplemented");
    t.is(fixture.server.calls.length, 0);
  });

  check("an abort cancels a unary call and its handler", async (fixture) => {
    const { server, rpc, controller, until, fails } = fixture;
    const call = rpc.worker.unary(HANG, "a", { signal: controller.signal });
    await until(() => server.calls.length === 1, "the handler is called");
    controller.abort(new Error("enough"));

    await fails(call, "cancelled");
    await until(() => server.calls[0]?.signal.aborted === true, "the handler is aborted");
    await fails(echo(rpc.worker, controller, "late"), "cancelled");
    fixture.t.is(server.calls.length, 1);
  });

  check(
    "a call to an address without a server fails as unavailable",
    async ({ rpc, controller, fails }) => {
      await fails(echo(rpc.unreachable, controller, "a"), "unavailable");
    },
  );

  check("closing a channel cancels pending calls and rejects new ones", async (fixture) => {
    const { server, rpc, controller, until, fails } = fixture;
    const { signal } = controller;
    const hanging = fails(rpc.worker.unary(HANG, "a", { signal }), "cancelled", /closed/);
    const listening = rpc.worker.serverStream(LISTEN, "a", { signal })[Symbol.asyncIterator]();
    await listening.next();
    await until(() => server.calls.length === 2, "the handlers are called");
    rpc.worker.close();

    await hanging;
    await fails(listening.next() as Promise<unknown>, "cancelled", /closed/);
    await until(
      () => server.calls.every((call) => call.signal.aborted),
      "the handlers are aborted",
    );
    await fails(echo(rpc.worker, controller, "b"), "cancelled", /closed/);
    await fails(collect(rpc.worker.serverStream(COUNT, "1", { signal })), "cancelled", /closed/);
    const stream = rpc.worker.clientStream(JOIN, { signal });
    await fails(stream.send("a"), "cancelled", /closed/);
    await fails(stream.finish(), "cancelled", /closed/);
    rpc.worker.close();
  });
}

async function collect(messages: AsyncIterable<string>, into: string[] = []): Promise<string[]> {
  for await (const message of messages) into.push(message);
  return into;
}

function serverStreams(check: Check): void {
  check("a server stream delivers all messages in order", async ({ t, rpc, controller }) => {
    const { signal } = controller;

    t.deepEqual(await collect(rpc.worker.serverStream(COUNT, "5", { signal })), [
      "0",
      "1",
      "2",
      "3",
      "4",
    ]);
    t.deepEqual(await collect(rpc.worker.serverStream(COUNT, "0", { signal })), []);
  });

  check("a failing server stream delivers earlier messages, then the error", async (fixture) => {
    const received: string[] = [];
    const { signal } = fixture.controller;
    const stream = fixture.rpc.worker.serverStream(COUNT, "2", { signal });

    await fixture.fails(collect(stream, received), "aborted", /^Two is enough$/);
    fixture.t.deepEqual(received, ["0", "1"]);
    const refused = fixture.rpc.anonymous.serverStream(COUNT, "2", { signal });
    await fixture.fails(collect(refused), "permissionDenied");
  });

  check("a server stream applies backpressure", async ({ t, server, rpc, controller }) => {
    const stream = rpc.worker.serverStream(COUNT, String(MESSAGE_COUNT), {
      signal: controller.signal,
    });
    const messages = stream[Symbol.asyncIterator]();
    await messages.next();
    await rpc.clock.sleep(200, controller.signal);

    t.true(
      server.sentCount < MESSAGE_COUNT / 2,
      `${server.sentCount} messages were produced, but only one was read`,
    );
    let count = 1;
    while ((await messages.next()).done !== true) count++;
    t.is(count, MESSAGE_COUNT);
  });

  check("an abort cancels a server stream and its handler", async (fixture) => {
    const { server, rpc, controller, until, fails } = fixture;
    const stream = rpc.worker.serverStream(LISTEN, "a", { signal: controller.signal });
    const messages = stream[Symbol.asyncIterator]();
    await messages.next();
    controller.abort();

    await fails(messages.next() as Promise<unknown>, "cancelled");
    await until(() => server.calls[0]?.signal.aborted === true, "the handler is aborted");
  });

  check("leaving a server stream early cancels its handler", async (fixture) => {
    const { server, rpc, controller, until } = fixture;
    for await (const text of rpc.worker.serverStream(LISTEN, "a", { signal: controller.signal })) {
      fixture.t.is(text, "a");
      break;
    }

    await until(() => server.calls[0]?.signal.aborted === true, "the handler is aborted");
  });
}

function clientStreams(check: Check): void {
  const join = ({ rpc, controller }: RpcFixture): ClientStream<string, string> =>
    rpc.worker.clientStream(JOIN, { signal: controller.signal });

  check("a client stream is read in order and gets one response", async (fixture) => {
    const stream = join(fixture);
    for (const text of ["a", "b", "c"]) await stream.send(text);

    fixture.t.is(await stream.finish(), "abc");
    fixture.t.is(await join(fixture).finish(), "");
    fixture.t.deepEqual(fixture.server.outcomes, ["finished", "finished"]);
  });

  check("a handler may respond before the client stream ends", async (fixture) => {
    const stream = join(fixture);
    for (const text of ["a", "enough"]) await stream.send(text);
    for (let more = 0; more < 50; more++) await stream.send(LARGE);

    fixture.t.is(await stream.finish(), "a");
  });

  check("a rejected client stream fails both send and finish", async (fixture) => {
    const stream = join(fixture);
    await stream.send("refuse");
    const keepSending = async (): Promise<void> => {
      for (;;) await stream.send(LARGE);
    };

    await fixture.fails(keepSending(), "notFound", /^No such thing$/);
    await fixture.fails(stream.finish(), "notFound", /^No such thing$/);
    const malformed = join(fixture);
    await malformed.send("malformed");
    await fixture.fails(malformed.finish(), "invalidArgument");
  });

  check("a client stream applies backpressure", async (fixture) => {
    const { t, server, rpc, controller } = fixture;
    const stream = join(fixture);
    await stream.send("wait");
    let sent = 0;
    const sending = (async () => {
      for (; sent < MESSAGE_COUNT; sent++) await stream.send(LARGE);
    })();
    await rpc.clock.sleep(200, controller.signal);

    t.true(sent < MESSAGE_COUNT / 2, `${sent} messages were sent, but none was read`);
    server.resumeReading();
    await sending;
    await stream.finish();
    t.is(server.receivedCount, MESSAGE_COUNT + 1);
  });

  check("the handler sees a cancelled client stream as an error", async (fixture) => {
    const { t, server, rpc, controller, until, fails } = fixture;
    for (let round = 0; round < 10; round++) {
      const callController = new AbortController();
      const stream = rpc.worker.clientStream(JOIN, { signal: callController.signal });
      await stream.send("a");
      await until(() => server.calls.length === round + 1, "the handler is called");
      if (round % 2 === 0)
        await until(() => server.receivedCount === round + 1, "the message is read");
      callController.abort();
      await fails(stream.finish(), "cancelled");
      await fails(stream.send("b"), "cancelled");
      await until(() => server.outcomes.length === round + 1, "the handler's end");
      await until(() => round % 2 === 0 || server.receivedCount <= round + 1, "no more is read");
      server.receivedCount = round + 1;
    }

    t.deepEqual(new Set(server.outcomes), new Set(["cancelled true"]));
    t.is(await echo(rpc.worker, controller, "a"), "a!");
  });
}
