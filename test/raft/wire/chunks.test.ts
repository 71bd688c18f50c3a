import test from "ava";
import * as fc from "fast-check";
import type { RaftpbMessage } from "../../../src/model/generated/types.ts";
import { joinMessage, splitMessage } from "../../../src/raft/wire/chunks.ts";
import { messageToWire } from "../../../src/raft/wire/message-codec.ts";
import { holds } from "../../support/properties.ts";

const snapshotMessage = (data: Uint8Array, index = 9): RaftpbMessage =>
  messageToWire({
    type: "snapshotRequest",
    from: 1n,
    to: 2n,
    term: 3,
    snapshot: { term: 2, index, conf: { voters: [1n, 2n] }, data },
  });

async function* splitEvery(data: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < data.length; at += size) yield data.subarray(at, at + size);
}

async function* stream(
  chunks: Iterable<RaftpbMessage> | AsyncIterable<RaftpbMessage>,
): AsyncGenerator<{ message: RaftpbMessage }> {
  for await (const message of chunks) yield { message };
}

async function read(chunks: AsyncIterable<{ message: RaftpbMessage }>): Promise<RaftpbMessage> {
  const { message, data } = await joinMessage(chunks);
  const parts: Uint8Array[] = [];
  for await (const part of data) parts.push(part);
  if (!message.snapshot) return message;
  const whole = Uint8Array.from(parts.flatMap((part) => [...part]));
  return { ...message, snapshot: { ...message.snapshot, data: whole } };
}

test("snapshots: round-trip through splitMessage and joinMessage", async (t) => {
  await holds(
    t,
    fc.property(
      fc.uint8Array({ maxLength: 60 }),
      fc.integer({ min: 1, max: 20 }),
      async (data, size) => {
        const head = snapshotMessage(new Uint8Array(0));
        const chunks = splitMessage(head, splitEvery(data, size));
        t.deepEqual(await read(stream(chunks)), snapshotMessage(data));
      },
    ),
  );
});

test("snapshots: every chunk repeats the message's other fields, as Docker's managers expect", async (t) => {
  const head = snapshotMessage(new Uint8Array(0));
  let count = 0;
  for await (const chunk of splitMessage(head, splitEvery(new Uint8Array(10), 4))) {
    t.deepEqual({ ...chunk, snapshot: { ...chunk.snapshot, data: new Uint8Array(0) } }, head);
    t.true((chunk.snapshot?.data.length ?? 0) > 0);
    count++;
  }
  t.is(count, 3);
});

test("joinMessage: returns a non-snapshot message unchanged", async (t) => {
  const message = messageToWire({ type: "timeoutNow", from: 1n, to: 2n, term: 3 });
  t.deepEqual(await read(stream([message])), message);
});

test("joinMessage: rejects chunks of different messages and an empty stream", async (t) => {
  const one = snapshotMessage(new Uint8Array(3));
  const other = snapshotMessage(new Uint8Array(3), 10);
  const vote = messageToWire({ type: "timeoutNow", from: 1n, to: 2n, term: 3 });
  for (const chunks of [
    [one, other],
    [one, vote],
    [vote, vote],
  ]) {
    await t.throwsAsync(read(stream(chunks)), { message: /chunks of one snapshot/ });
  }
  await t.throwsAsync(read(stream([])), { message: /empty/ });
});
