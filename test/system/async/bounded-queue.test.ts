import test from "ava";
import { BoundedQueue } from "../../../src/system/async/bounded-queue.ts";
import { BYTE_STREAM_LIMITS, UNBUFFERED } from "../../../src/system/async/queue-limits.ts";

const NEVER = new AbortController().signal;
const chunk = (bytes: number): Uint8Array => new Uint8Array(bytes).fill(bytes % 251);

test("BoundedQueue: yields items in order until it ends", async (t) => {
  const queue = new BoundedQueue(BYTE_STREAM_LIMITS);
  for (const bytes of [1, 2, 3]) await queue.write(chunk(bytes), NEVER);
  queue.end();
  const read: number[] = [];
  for await (const { length } of queue.read(NEVER)) read.push(length);
  t.deepEqual(read, [1, 2, 3]);
});

test("BoundedQueue: a full queue blocks the writer until the next read", async (t) => {
  const queue = new BoundedQueue(BYTE_STREAM_LIMITS);
  let isWritten = false;
  const writing = queue.write(chunk(1024 * 1024), NEVER).then(() => (isWritten = true));
  await Promise.resolve();
  t.false(isWritten);
  await queue.read(NEVER).next();
  await writing;
  t.true(isWritten);
});

test("BoundedQueue: fail rejects the reader and all writers", async (t) => {
  const queue = new BoundedQueue(BYTE_STREAM_LIMITS);
  const failure = new Error("the other side went away");
  const writing = queue.write(chunk(1024 * 1024), NEVER);
  queue.fail(failure);
  await t.throwsAsync(writing, { is: failure });
  await t.throwsAsync(queue.read(NEVER).next(), { is: failure });
  await t.throwsAsync(queue.write(chunk(1), NEVER), { is: failure });
});

test("BoundedQueue: an abort rejects a blocked reader or writer", async (t) => {
  const controller = new AbortController();
  const reading = new BoundedQueue(BYTE_STREAM_LIMITS).read(controller.signal).next();
  const writing = new BoundedQueue(BYTE_STREAM_LIMITS).write(chunk(1024 * 1024), controller.signal);
  const reason = new Error("enough");
  controller.abort(reason);
  await t.throwsAsync(reading, { is: reason });
  await t.throwsAsync(writing, { is: reason });
});

test("BoundedQueue: take returns batches, then undefined after the end", async (t) => {
  const queue = new BoundedQueue<number>({ capacity: 3, batchSize: 2, sizeOf: () => 1 });
  queue.push([1, 2, 3]);
  const hasRoom = queue.hasRoom(NEVER);
  t.deepEqual(await queue.take(NEVER), [1, 2]);
  t.true(await hasRoom);
  queue.end();
  t.false(await queue.hasRoom(NEVER));
  t.deepEqual(await queue.take(NEVER), [3]);
  t.is(await queue.take(NEVER), undefined);
});

test("BoundedQueue: discard releases blocked writers and drops their items", async (t) => {
  const queue = new BoundedQueue(UNBUFFERED);
  const write = queue.write(1, NEVER);
  queue.discard();
  await write;
  await queue.write(2, NEVER);
  t.is(await queue.take(NEVER), undefined);
});
