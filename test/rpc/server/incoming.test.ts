import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import type grpc from "@grpc/grpc-js";
import test from "ava";
import { IncomingStream } from "../../../src/rpc/server/incoming.ts";

// A plain Readable replaces the grpc-js call.

interface Fixture {
  readonly source: Readable;
  readonly incoming: IncomingStream<string>;
  readonly controller: AbortController;
}

function setUp(): Fixture {
  const source = new Readable({ objectMode: true, read: () => undefined });
  const controller = new AbortController();
  const decode = (bytes: Buffer): string => {
    if (bytes.length === 0) throw new RangeError("nothing in it");
    return bytes.toString();
  };
  const call = source as grpc.ServerReadableStream<Buffer, Buffer>;
  return { source, controller, incoming: new IncomingStream(call, decode, controller.signal) };
}

const pushAll = (source: Readable, count: number): void => {
  for (let at = 0; at < count; at++) source.push(Buffer.from(`${at}`));
};

test("IncomingStream: pauses the source after four buffered messages", async (t) => {
  const { source, incoming } = setUp();
  const first = incoming.next();
  pushAll(source, 30);
  t.deepEqual(await first, { done: false, value: "0" });
  await setImmediate();
  t.true(source.isPaused());
  t.is(source.readableLength, 25, "one was read, four wait");
  source.push(null);
  const rest: string[] = [];
  for await (const message of incoming) rest.push(message);
  t.deepEqual(
    rest,
    Array.from({ length: 29 }, (_, at) => `${at + 1}`),
  );
});

test("IncomingStream: buffered messages survive a clean end but not an abort", async (t) => {
  const clean = setUp();
  const first = clean.incoming.next();
  pushAll(clean.source, 3);
  clean.source.push(null);
  await first;
  await setImmediate();
  t.deepEqual(await clean.incoming.next(), { done: false, value: "1" });

  const aborted = setUp();
  const firstRead = aborted.incoming.next();
  pushAll(aborted.source, 3);
  await firstRead;
  aborted.controller.abort(new Error("the server stops"));
  await t.throwsAsync(aborted.incoming.next(), { message: "the server stops" });
  t.true(aborted.source.destroyed);
});

test("IncomingStream: throws if the source closes before its end", async (t) => {
  const { source, incoming } = setUp();
  const waiting = incoming.next();
  source.destroy();
  await t.throwsAsync(waiting, { message: "The caller's stream was interrupted" });
});

test("IncomingStream: fails on a decoding error and ignores later errors", async (t) => {
  const { source, incoming } = setUp();
  const waiting = incoming.next();
  source.push(Buffer.alloc(0));
  await t.throwsAsync(waiting, { instanceOf: RangeError });
  t.true(source.destroyed);
  source.emit("error", new Error("first"));
  source.emit("error", new Error("second"));
  await t.throwsAsync(incoming.next(), { instanceOf: RangeError });
});

test("IncomingStream: return() destroys the source and resolves a pending read", async (t) => {
  const { source, incoming } = setUp();
  const waiting = incoming.next();
  await incoming.return();
  t.deepEqual(await waiting, { done: true, value: undefined });
  t.true(source.destroyed);
});
