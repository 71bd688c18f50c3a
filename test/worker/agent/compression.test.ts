import { createHash } from "node:crypto";
import test from "ava";
import { bytesOf, planRelay } from "../../../src/features/volumes/manager/plan-link.ts";
import {
  makeNode,
  makeNodeDescription,
  makeVolumeChunk,
  type VolumeChunk,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { partOf } from "../../../src/worker/agent/volumes/carry-out.ts";
import {
  AHEAD_BYTES,
  MAX_INFLATED_BYTES,
  REPLIES,
  compressedIfSlow,
  inflated,
} from "../../../src/worker/agent/volumes/compression.ts";
import { simCompressor } from "../../simulator/compressor.ts";
import { Simulation } from "../../simulator/simulation.ts";

const CHUNK_BYTES = 64 << 10;
const { signal } = new AbortController();
const noise = (at: number, outputLength = CHUNK_BYTES): Buffer =>
  createHash("shake128", { outputLength }).update(String(at)).digest();
/** Compresses to a quarter. */
const rows = (at: number): Buffer => Buffer.alloc(CHUNK_BYTES, noise(at, CHUNK_BYTES / 4));

interface Copy {
  readonly mbits: number;
  readonly count?: number;
  readonly dataAt?: (at: number) => Uint8Array;
  readonly deflateMs?: number;
  /** The link takes this many chunks at once, and then blocks for them all. */
  readonly burst?: number;
  /** The receiver leaves after this many chunks. */
  readonly limit?: number;
}

/** Sends one part over a link that takes each chunk after its time on the wire. */
function copy({ mbits, count = 160, dataAt = rows, deflateMs = 1, burst = 1, limit }: Copy) {
  const sim = new Simulation(1);
  const { clock } = sim.process("w1");
  const sent: VolumeChunk[] = [];
  const seen = { deflates: 0, mostAhead: 0, sentAtEnd: -1, isClosed: false, idleMs: 0 };
  const deflate = async (data: Uint8Array): Promise<Uint8Array> => {
    seen.deflates++;
    await clock.sleep(deflateMs, signal);
    return simCompressor.deflate(data);
  };
  async function* data(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < count; at++) {
      seen.mostAhead = Math.max(seen.mostAhead, at - sent.length);
      yield dataAt(at);
    }
  }
  async function* source(): ReturnType<typeof partOf> {
    try {
      yield* partOf(data());
      seen.sentAtEnd = sent.length;
    } finally {
      seen.isClosed = true;
    }
  }
  const run = async () => {
    const deps = { clock, compressor: { ...simCompressor, deflate } };
    let queuedBytes = 0;
    let freeMs = clock.monotonicMs();
    for await (const { chunk } of compressedIfSlow(source(), REPLIES, deps)) {
      seen.idleMs += clock.monotonicMs() - freeMs;
      queuedBytes += chunk!.data.length;
      if ((sent.length + 1) % burst === 0) {
        await clock.sleep(Math.ceil(queuedBytes / (125 * mbits)), signal);
        queuedBytes = 0;
      }
      freeMs = clock.monotonicMs();
      if (sent.push(chunk!) === limit) break;
    }
    const wireBytes = sent.reduce((sum, each) => sum + each.data.length, 0);
    return { ...seen, sent, factor: (count * CHUNK_BYTES) / wireBytes };
  };
  return sim.finish(run());
}

test("compression: a slow link gets less data, which inflates to the same chunks", async (t) => {
  for (const mbits of [20, 100]) {
    const { sent, factor } = await copy({ mbits });

    t.true(factor > 2.5, `${factor} at ${mbits} Mbit/s`);
    t.true(sent.at(-1)?.isEnd);
    for (const [at, chunk] of sent.slice(0, -1).entries()) {
      t.is(bytesOf(chunk), CHUNK_BYTES);
      t.true(rows(at).equals((await inflated(chunk, simCompressor)).data));
    }
  }
});

test("compression: a fast link and a small round cause no work", async (t) => {
  t.like(await copy({ mbits: 1000 }), { deflates: 0, mostAhead: 0 });
  t.like(await copy({ mbits: 100, count: 8 }), { deflates: 0, mostAhead: 0 });
});

test("compression: on a link that blocks in bursts, only the first is plain, unless it is fast", async (t) => {
  const { sent } = await copy({ mbits: 20, burst: 16 });

  t.is(sent.filter(({ data }) => data.length === CHUNK_BYTES).length, 16);
  t.like(await copy({ mbits: 300, burst: 64 }), { deflates: 0 });
});

test("compression: the link never waits for a busy CPU, and still gains", async (t) => {
  const { idleMs, factor } = await copy({ mbits: 20, deflateMs: 60 });

  t.is(idleMs, 0);
  t.true(factor > 1.15, String(factor));
});

test("compression: random data is rarely tried, and later rows are compressed", async (t) => {
  const random = await copy({ mbits: 20, dataAt: (at) => noise(at) });
  const mixed = await copy({ mbits: 20, dataAt: (at) => (at < 80 ? noise(at) : rows(at)) });

  t.is(random.factor, 1);
  t.true(random.deflates < 12, String(random.deflates));
  t.true(mixed.factor > 1.25, String(mixed.factor));
});

test("compression: reading ahead is bounded, and stops at the end of a part", async (t) => {
  const { mostAhead, sentAtEnd, sent } = await copy({ mbits: 20 });

  t.true(mostAhead > 1 && mostAhead <= AHEAD_BYTES / CHUNK_BYTES + 1, String(mostAhead));
  t.is(sentAtEnd, sent.length);
});

test("compression: a failure of either end stops the other", async (t) => {
  const dataAt = (at: number): Uint8Array => {
    if (at === 100) throw new Error("unreadable");
    return rows(at);
  };

  t.like(await copy({ mbits: 20, limit: 10 }), { isClosed: true, sentAtEnd: -1 });
  await t.throwsAsync(copy({ mbits: 20, dataAt }), { message: "unreadable" });
});

test("compression: a chunk above the limit is sent as it is", async (t) => {
  const dataAt = (): Uint8Array => new Uint8Array(MAX_INFLATED_BYTES + 1);

  t.like(await copy({ mbits: 20, count: 5, dataAt }), { deflates: 0 });
});

test("inflated: refuses invalid data, another length, and more than the limit", async (t) => {
  const zeros = (bytes: number): Promise<Uint8Array> =>
    simCompressor.deflate(new Uint8Array(bytes));
  const chunks = [
    { data: Buffer.from("rows"), inflatedBytes: 4 },
    { data: await zeros(5000), inflatedBytes: 4999 },
    { data: await zeros(5000), inflatedBytes: 5001 },
    { data: await zeros(MAX_INFLATED_BYTES + 1), inflatedBytes: MAX_INFLATED_BYTES + 1 },
  ];

  for (const chunk of chunks)
    await t.throwsAsync(inflated(makeVolumeChunk(chunk), simCompressor), { message: /is invalid/ });
});

test("planRelay: a target of release 0.6 gets no compressed data", (t) => {
  const mayCompress = (level: string): boolean | undefined => {
    const engine = {
      engineVersion: "",
      plugins: [],
      labels: { [LABELS.protocolLevel.key]: level },
    };
    return planRelay(makeNode({ description: makeNodeDescription({ engine }) })).source.mayCompress;
  };

  t.deepEqual(["2", "3"].map(mayCompress), [false, true]);
});
