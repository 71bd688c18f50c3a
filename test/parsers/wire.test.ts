import test from "ava";
import * as fc from "fast-check";
import type { Entry } from "../../src/raft/core/messages.ts";
import {
  packEntries,
  packHardState,
  packSnapshotMeta,
  unpackEntries,
  unpackHardState,
  unpackSnapshotMeta,
} from "../../src/raft/disk/records.ts";
import { formatIp } from "../../src/model/ip-address.ts";
import { framesOf } from "../../src/cli/logs/log-frames.ts";
import { makeLogAttr } from "../../src/model/generated/types.ts";
import { liveFiles } from "../../src/system/real/leveldb/level-manifest.ts";
import { readLog } from "../../src/system/real/leveldb/level-log.ts";
import { checkTable } from "../../src/system/real/leveldb/level-table.ts";
import { decompressSnappy } from "../../src/system/real/leveldb/snappy.ts";
import { logLines } from "../../src/worker/engine/docker-logs.ts";
import {
  RecordType,
  ResponseCode,
  answerLimit,
  parseQuery,
  writeAnswer,
  type DnsRecord,
} from "../../src/worker/overlay/dns/dns-message.ts";
import { queryFor } from "../support/dns.ts";
import { nearlyBytes } from "../support/mutations.ts";
import { holds, unlessRejected } from "../support/properties.ts";
import { readAnswer } from "./read-answer.ts";

const label = fc.stringMatching(/^[a-z0-9_-]{1,63}$/);
const name = fc
  .array(label, { minLength: 1, maxLength: 5 })
  .map((labels) => labels.join("."))
  .filter((text) => text.length <= 253);
const query = fc
  .tuple(
    name,
    fc.constantFrom(...Object.values(RecordType)),
    fc.option(fc.nat(0xffff), { nil: undefined }),
  )
  .map(([queryName, type, udpSize]) => ({
    queryName,
    type,
    bytes: queryFor(queryName, type, { id: 7, ...(udpSize !== undefined && { udpSize }) }),
  }));

test("DNS queries: survive a round trip", async (t) => {
  await holds(
    t,
    fc.property(query, ({ queryName, type, bytes }) => {
      t.like(parseQuery(bytes), { id: 7, name: queryName, type, recordClass: 1, operation: 0 });
    }),
    300,
  );
});

const record = (queryName: string): fc.Arbitrary<DnsRecord> => {
  const owner = fc.oneof(fc.constant(queryName), name);
  return fc.oneof(
    fc.record({ type: fc.constant("address" as const), name: owner, address: fc.ipV4() }),
    fc.record({ type: fc.constant("pointer" as const), name: owner, target: name }),
    fc.record({
      type: fc.constant("service" as const),
      name: owner,
      target: name,
      port: fc.nat(0xffff),
    }),
  );
};

test("DNS answers: an independent parser reads all records, or a prefix marked as truncated", async (t) => {
  const answers = query.chain((each) =>
    fc.tuple(fc.constant(each), fc.array(record(each.queryName), { maxLength: 40 })),
  );
  await holds(
    t,
    fc.property(answers, ([{ queryName, bytes }, records]) => {
      const parsed = parseQuery(bytes)!;
      const limit = answerLimit(parsed);
      const written = writeAnswer(parsed, ResponseCode.OK, records, limit);
      const answer = readAnswer(written);
      t.true(written.length <= limit);
      t.is(answer.question, queryName);
      t.deepEqual(answer.records, records.slice(0, answer.records.length));
      t.is(answer.truncated, answer.records.length < records.length);
    }),
    300,
  );
});

test("DNS queries: a corrupt query is rejected, or its question is echoed in the answer", async (t) => {
  await holds(
    t,
    fc.property(nearlyBytes(query.map(({ bytes }) => bytes)), (bytes) => {
      const parsed = parseQuery(bytes);
      if (parsed === undefined) return true;
      const answer = writeAnswer(parsed, ResponseCode.FAILED, [], answerLimit(parsed));
      const { question } = parsed;
      return Buffer.from(answer.subarray(12, 12 + question.length)).equals(question);
    }),
    2_000,
  );
});

const entries = fc
  .array(
    fc.record({
      term: fc.integer({ min: 1, max: 2 ** 40 }),
      type: fc.constantFrom("normal" as const, "confChange" as const, "confChangeV2" as const),
      data: fc.uint8Array({ maxLength: 40 }),
    }),
    { minLength: 1, maxLength: 5 },
  )
  .map((all): readonly Entry[] => all.map((each, at) => ({ ...each, index: at + 8 })));

test("raft records: entries survive a round trip, and damaged ones are rejected", async (t) => {
  await holds(
    t,
    fc.property(entries, (all) => {
      const packed = packEntries(3, all);
      t.deepEqual(unpackEntries(packed, "here"), { previous: { index: 7, term: 3 }, entries: all });
    }),
  );
  const damaged = entries.chain((all) => {
    const packed = packEntries(3, all);
    return nearlyBytes(fc.constant(packed)).map((bytes) => ({ packed, bytes }));
  });
  await holds(
    t,
    fc.property(damaged, ({ packed, bytes }) => {
      const read = unlessRejected(() => unpackEntries(bytes, "here"));
      return read === undefined || Buffer.from(bytes).equals(packed);
    }),
    1_000,
  );
});

test("raft records: the vote and the members survive a round trip", async (t) => {
  const id = fc.bigInt({ min: 1n, max: 2n ** 64n - 1n });
  const ids = fc.array(id, { minLength: 1, maxLength: 4 });
  await holds(
    t,
    fc.property(
      fc.maxSafeNat(),
      fc.option(id, { nil: undefined }),
      ids,
      ids,
      (term, vote, voters, learners) => {
        const hardState = { term, vote, commitIndex: term };
        t.deepEqual(unpackHardState(packHardState(hardState), "here"), hardState);
        const meta = { term, index: 5, conf: { voters, learners, autoLeave: true } };
        t.deepEqual(unpackSnapshotMeta(packSnapshotMeta(meta), "here"), meta);
      },
    ),
  );
});

test("LevelDB files: arbitrary bytes are parsed or rejected with a RangeError", async (t) => {
  const unlessOutOfRange = (read: () => unknown): void => {
    try {
      read();
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  };
  // Keep the length prefix small, because it determines the decompressed size.
  const bytes = fc.oneof(
    fc.uint8Array({ maxLength: 200 }),
    fc.uint8Array({ maxLength: 60 }).map((rest) => Uint8Array.from([40, ...rest])),
  );
  await holds(
    t,
    fc.property(bytes, (each) => {
      unlessOutOfRange(() => readLog(each));
      unlessOutOfRange(() => liveFiles([each]));
      unlessOutOfRange(() => checkTable(each));
      if ((each[0] ?? 0) < 0x80) unlessOutOfRange(() => decompressSnappy(each));
    }),
    1_000,
  );
});

const frame = fc
  .tuple(fc.constantFrom(1, 2), fc.string({ unit: "binary", maxLength: 20 }))
  .map(([stream, text]) => {
    const payload = Buffer.from(`2026-01-02T03:04:05.000000007Z a=b ${text}\n`);
    const header = Buffer.alloc(8);
    header[0] = stream;
    header.writeUInt32BE(payload.length, 4);
    return { stream, text, bytes: Buffer.concat([header, payload]) };
  });
const frames = fc.array(frame, { maxLength: 6 });

async function* chunksOf(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size)
    yield await Promise.resolve(bytes.slice(at, at + size));
}

async function all<T>(items: AsyncIterable<T>): Promise<readonly T[]> {
  const read: T[] = [];
  for await (const item of items) read.push(item);
  return read;
}

test("log streams: frames are decoded correctly for any chunk size", async (t) => {
  await holds(
    t,
    fc.property(frames, fc.integer({ min: 1, max: 50 }), async (written, size) => {
      const bytes = Buffer.concat(written.map((each) => each.bytes));
      const lines = await all(logLines(chunksOf(bytes, size), false));
      t.deepEqual(
        lines.map((line) => ({ ...line, data: Buffer.from(line.data).toString() })),
        written.map(({ stream, text }) => ({
          stream,
          timestamp: { seconds: 1_767_323_045, nanos: 7 },
          attrs: [makeLogAttr({ key: "a", value: "b" })],
          data: `${Buffer.from(text).toString()}\n`,
        })),
      );
      t.is((await all(framesOf(chunksOf(bytes, size)))).length, written.length);
    }),
    200,
  );
});

test("log streams: a corrupt stream yields lines or an OperationalError", async (t) => {
  const damaged = nearlyBytes(frames.map((each) => Buffer.concat(each.map(({ bytes }) => bytes))));
  await holds(
    t,
    fc.property(damaged, fc.boolean(), async (bytes, tty) => {
      for (const read of [
        () => all<unknown>(logLines(chunksOf(bytes, 30), tty)),
        () => all<unknown>(framesOf(chunksOf(bytes, 30))),
      ]) {
        const outcome = await read().catch((error: unknown) => error);
        if (outcome instanceof Error)
          unlessRejected(() => {
            throw outcome;
          });
      }
    }),
    1_000,
  );
});

test("DNS answers: every IPv6 address survives a round trip", async (t) => {
  await holds(
    t,
    fc.property(fc.uint8Array({ minLength: 16, maxLength: 16 }), (address) => {
      const parsed = parseQuery(queryFor("a", RecordType.AAAA))!;
      const text = formatIp([...address]);
      const answer = writeAnswer(parsed, 0, [{ type: "address", name: "a", address: text }], 512);
      t.deepEqual(readAnswer(answer).records, [{ type: "address", name: "a", address: text }]);
    }),
  );
});
