import {
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { Level } from "level";
import {
  DamagedFiles,
  checkLevelFiles,
  logsOf,
} from "../../../../src/system/real/leveldb/level-check.ts";
import { readLog } from "../../../../src/system/real/leveldb/level-log.ts";
import { openLevelStorage } from "../../../../src/system/real/storage.ts";
import type { Storage } from "../../../../src/system/storage/storage.ts";

// These tests corrupt real LevelDB databases.

const bytesOf = (length: number, seed: number): Uint8Array =>
  Uint8Array.from({ length }, (_, at) => (at * 31 + seed * 17 + (at >> 3)) % 251 || 1);

async function database(
  t: ExecutionContext,
  fill: (storage: Storage, round: number) => Promise<void>,
  rounds = 1,
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "skein-level-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const path = join(folder, "db");
  // Reopening makes LevelDB flush its log to tables.
  for (let round = 0; round < rounds; round++) {
    const storage = await openLevelStorage(path, { create: true });
    await fill(storage, round);
    await storage.close();
  }
  return path;
}

const put = (storage: Storage, key: string, value: Uint8Array): Promise<void> =>
  storage.batch([{ type: "put", key, value }], { sync: true });

/** Writes three records within one block. The last one crosses a sector boundary. */
async function putThreeRecords(storage: Storage): Promise<void> {
  for (const index of [1, 2, 3]) await put(storage, `k${index}`, bytesOf(index * 300, index));
}

function file(path: string, extension: string): string {
  const names = readdirSync(path).filter((name) => name.includes(extension));
  return join(path, names.sort((a, b) => (sizeOf(path, a) < sizeOf(path, b) ? 1 : -1))[0] ?? "");
}

function sizeOf(path: string, name: string): number {
  return readFileSync(join(path, name)).length;
}

function flip(path: string, at: number, bit = at % 8): () => void {
  const before = readFileSync(path);
  const after = Uint8Array.from(before);
  after[at] = (after[at] ?? 0) ^ (1 << bit);
  writeFileSync(path, after);
  return () => writeFileSync(path, before);
}

test("LevelDB check: accepts intact databases with various layouts", async (t) => {
  const shapes: readonly (readonly [string, (storage: Storage, round: number) => Promise<void>])[] =
    [
      ["nothing", async () => undefined],
      ["a few records", putThreeRecords],
      ["records over several blocks", (storage) => put(storage, "big", bytesOf(200_000, 1))],
      [
        "what compresses, and much of it",
        async (storage, round) => {
          for (let index = 0; index < 100; index++) {
            await put(storage, `key ${round} ${index}`, new Uint8Array(3000).fill(index));
          }
        },
      ],
      // The next header does not fit in the block, or has no room for data.
      ...[0, 5, 6, 7, 8, 9].map(
        (spare) =>
          [
            `a block with ${spare} bytes left`,
            async (storage: Storage) => {
              await put(storage, "k", new Uint8Array(32_768 - 7 - 12 - 5 - spare));
              await putThreeRecords(storage);
            },
          ] as const,
      ),
    ];
  for (const [name, fill] of shapes) {
    for (const rounds of [1, 2, 3]) {
      const path = await database(t, fill, rounds);
      t.deepEqual(await checkLevelFiles(path), [], `${name}, ${rounds} rounds`);
    }
  }
});

test("LevelDB check: finds every flipped byte in a log", async (t) => {
  const path = await database(t, putThreeRecords);
  const log = file(path, ".log");
  const intact = Uint8Array.from(readFileSync(log));
  for (let at = 0; at < intact.length; at++) {
    const bytes = Uint8Array.from(intact);
    bytes[at] = intact[at]! ^ (1 << (at % 8));
    t.is(readLog(bytes).end.kind, "damaged", `byte ${at}`);
  }
  for (let at = 0, size = intact.length; at < size; at += 97) {
    const restore = flip(log, at);
    const error = await t.throwsAsync(checkLevelFiles(path), undefined, `byte ${at} of ${size}`);
    t.true(error instanceof DamagedFiles, `byte ${at}`);
    t.regex(error?.message ?? "", /^the file \d+\.log: the record at byte \d+: /);
    restore();
  }
  t.deepEqual(await checkLevelFiles(path), []);
});

test("LevelDB check: truncation at any offset is a torn tail, not corruption", async (t) => {
  const path = await database(t, putThreeRecords);
  const log = file(path, ".log");
  const intact = readFileSync(log);
  const ends = [0];
  for (let at = 0; at < intact.length;) {
    at += 7 + intact.readUInt16LE(at + 4);
    ends.push(at);
  }
  t.is(ends.at(-1), intact.length);
  for (let length = 1; length < intact.length; length++) {
    const { end } = readLog(intact.subarray(0, length));
    t.deepEqual(
      end,
      ends.includes(length)
        ? { kind: "whole" }
        : { kind: "torn", offset: ends.findLast((one) => one <= length) },
    );
  }
  for (let length = 1; length < intact.length; length += 97) {
    truncateSync(log, length);
    const offset = ends.findLast((end) => end <= length) ?? 0;
    const expected =
      offset === length
        ? []
        : [{ file: log.slice(path.length + 1), offset, bytes: length - offset }];
    t.deepEqual(await checkLevelFiles(path), expected, `cut at ${length}`);
    writeFileSync(log, intact);
  }
});

test("LevelDB check: sectors that were never written are a torn tail", async (t) => {
  const path = await database(t, putThreeRecords);
  const log = file(path, ".log");
  const intact = readFileSync(log);
  const hole = Buffer.from(intact);
  hole.fill(0, 1024);
  writeFileSync(log, hole);
  t.is((await checkLevelFiles(path)).length, 1);
  // Trailing zeros are preallocated space, not a torn tail.
  writeFileSync(log, Buffer.concat([intact, Buffer.alloc(5000)]));
  t.deepEqual(await checkLevelFiles(path), []);

  const storage = await openLevelStorage(path, { create: false, onTorn: () => undefined });
  t.deepEqual(await storage.get("k3"), bytesOf(900, 3));
  await storage.close();
});

test("LevelDB check: sorts log files numerically", (t) => {
  const names = ["1000000.log", "LOG", "000007.log", "999999.log", "000008.ldb", "MANIFEST-000002"];
  t.deepEqual(logsOf(names), ["000007.log", "999999.log", "1000000.log"]);
});

test("LevelDB check: preallocated space does not hide corruption of the last record", async (t) => {
  const path = await database(t, putThreeRecords);
  const intact = readFileSync(file(path, ".log"));
  const preallocated = Buffer.concat([intact, Buffer.alloc(4000)]);
  t.deepEqual(readLog(preallocated).end, { kind: "whole" });
  t.is(readLog(preallocated).records.length, 3);
  for (let at = 0; at < intact.length; at++) {
    const bytes = Uint8Array.from(preallocated);
    bytes[at] = intact[at]! ^ (1 << (at % 8));
    t.is(readLog(bytes).end.kind, "damaged", `byte ${at}`);
  }
});

test("LevelDB check: any unwritten sector in the last record is a torn tail", async (t) => {
  const path = await database(t, putThreeRecords);
  const intact = readFileSync(file(path, ".log"));
  const preallocated = Buffer.concat([intact, Buffer.alloc(4000)]);
  const start = intact.length - (7 + 900 + 12 + 6);
  const { end } = readLog(intact.subarray(0, start + 1));
  t.deepEqual(end, { kind: "torn", offset: start });
  for (let sector = start - (start % 512); sector < intact.length; sector += 512) {
    const bytes = Uint8Array.from(preallocated).fill(0, Math.max(start, sector), sector + 512);
    t.deepEqual(readLog(bytes).end, end, `without the sector at ${sector}`);
    t.is(readLog(bytes).records.length, 2);
  }
});

test("LevelDB check: detects flipped bytes in tables and manifests", async (t) => {
  const path = await database(
    t,
    async (storage, round) => {
      for (let index = 0; index < 40; index++) {
        // Mix the values to get both compressed and uncompressed blocks.
        const value = index % 2 ? bytesOf(400, index) : new Uint8Array(600);
        await put(storage, `round ${round} key ${index}`, value);
      }
    },
    2,
  );
  for (const [extension, step, skippedBytes] of [
    [".ldb", 31, 48],
    ["MANIFEST", 3, 0],
  ] as const) {
    const target = file(path, extension);
    const size = readFileSync(target).length;
    t.true(size > 50);
    // The footer contains unchecked padding, so it is tested separately below.
    for (let at = 0; at < size - skippedBytes; at += step) {
      const restore = flip(target, at);
      const error = await t.throwsAsync(checkLevelFiles(path), undefined, `${extension} ${at}`);
      t.true(error instanceof DamagedFiles, `${extension}: byte ${at} of ${size}`);
      restore();
    }
  }
  const table = file(path, ".ldb");
  const restore = flip(table, readFileSync(table).length - 3);
  await t.throwsAsync(checkLevelFiles(path), { message: /it has no footer/ });
  restore();
  t.deepEqual(await checkLevelFiles(path), []);
});

test("LevelDB check: reports each kind of missing file", async (t) => {
  for (const [name, problem] of [
    ["CURRENT", /^the file CURRENT is missing$/],
    ["MANIFEST", /^the file MANIFEST-\d+, which CURRENT names, is missing$/],
    [".ldb", /^the table \d+\.ldb is missing$/],
    [".log", /^the log \d+\.log is missing$/],
  ] as const) {
    const path = await database(t, putThreeRecords, 2);
    rmSync(file(path, name));
    await t.throwsAsync(checkLevelFiles(path), { message: problem });
  }
  await t.throwsAsync(checkLevelFiles("/nowhere"), { message: /no such file/ });
});

/** Returns a database with one record per size, and its log. */
async function withRecords(
  t: ExecutionContext,
  sizes: readonly number[],
): Promise<{ path: string; intact: Uint8Array }> {
  const path = await database(t, async (storage) => {
    for (const [index, size] of sizes.entries()) await put(storage, `k${index}`, bytesOf(size, 1));
  });
  return { path, intact: Uint8Array.from(readFileSync(file(path, ".log"))) };
}

/** Log bytes of a record of `withRecords`, besides a value of 128 bytes to 16 KiB. */
const OVERHEAD = 25;

test("LevelDB check: a last batch whose blocks were written in any order is a torn tail", async (t) => {
  const start = 300 + OVERHEAD;
  const holes = [
    [start, 4096],
    [8192, 8704],
    [start, 65_536],
    [32_768, 33_280],
    [40_960, 45_056],
  ];
  for (const [from, to] of holes) {
    const { path, intact } = await withRecords(t, [300, 70_000]);
    writeFileSync(file(path, ".log"), intact.fill(0, from, to));
    const offsets: number[] = [];

    const storage = await openLevelStorage(path, {
      create: false,
      onTorn: ({ offset }) => offsets.push(offset),
    });

    t.deepEqual(offsets, [start]);
    t.deepEqual([await storage.get("k0"), await storage.get("k1")], [bytesOf(300, 1), undefined]);
    await storage.close();
  }
});

test("LevelDB check: a hole is corruption if any part of a later batch exists", async (t) => {
  const { intact } = await withRecords(t, [2000, 40_000, 2000]);
  const hole = intact.slice().fill(0, 8192, 8704);
  t.is(readLog(hole).end.kind, "damaged");
  t.is(readLog(hole.subarray(0, -1000)).end.kind, "damaged", "the later batch is torn");
  const two = intact.slice(0, -2000 - OVERHEAD);
  t.is(readLog(two.slice().fill(0, 1536, 2560)).end.kind, "damaged", "its first fragment is lost");
  t.is(readLog(two.fill(255, 9000, 9001)).end.kind, "damaged", "a changed byte is not a hole");
});

test("LevelDB check: an unwritten sector that ends inside a header is a torn tail", async (t) => {
  for (let offset = 505; offset < 512; offset++) {
    const { intact } = await withRecords(t, [offset - OVERHEAD, 900]);
    t.deepEqual(readLog(intact.fill(0, offset, 512)).end, { kind: "torn", offset });
  }
});

test.serial("LevelDB check: a checked database syncs every batch", async (t) => {
  const { path } = await withRecords(t, []);
  // A sync leaves no trace in the files, so record the options that reach LevelDB.
  const level = new Level(path);
  await level.open();
  const batches = Object.getPrototypeOf(level.batch()) as {
    write: (options: object) => Promise<void>;
  };
  await level.close();
  const { write } = batches;
  const seen: object[] = [];
  batches.write = function (options): Promise<void> {
    seen.push(options);
    return write.call(this, options);
  };
  t.teardown(() => void (batches.write = write));

  const storage = await openLevelStorage(path, { create: false, onTorn: () => undefined });
  await storage.batch([{ type: "del", key: "k" }], { sync: false });
  await storage.close();

  t.deepEqual(seen, [{ sync: true }]);
});
