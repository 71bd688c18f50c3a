import { mkdtemp, readFile, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { Level } from "level";
import { assert } from "../../src/base/assert.ts";
import { Prng } from "../../src/base/prng.ts";
import { logsOf } from "../../src/system/real/leveldb/level-check.ts";
import { readLog } from "../../src/system/real/leveldb/level-log.ts";
import type { StorageChange } from "../../src/system/storage/storage.ts";
import { forSeeds } from "../support/seeds.ts";
import { LogImage, recoverTornLog } from "./log-image.ts";
import { chance } from "../support/random.ts";

function batchOf(bytes: number): StorageChange[] {
  return [
    { type: "del", key: "old" },
    { type: "put", key: "new", value: Buffer.alloc(bytes, "value") },
  ];
}

test("LogImage: equals the file that LevelDB writes for the same batches", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "skein-log-image-"));
  t.teardown(() => rm(directory, { recursive: true }));
  const level = new Level<string, Uint8Array>(directory, { valueEncoding: "view" });
  const image = new LogImage();

  // The first two leave 3 and 7 bytes of their blocks: padding, and an empty fragment.
  for (const batch of [32_733, 32_729, 10, 70_000, 0].map(batchOf)) {
    await level.batch(batch);
    image.appendBatch(batch);
  }
  await level.close();

  const [log] = logsOf(await readdir(directory));
  t.true(image.bytes().equals(await readFile(join(directory, log!))));
});

test("log recovery: with any sectors of the last batch missing, keeps the earlier ones", async (t) => {
  await forSeeds(t, 2000, (seed) => {
    const prng = new Prng(seed);
    const torn = batchOf(prng.below(chance(prng, 0.03) ? 100_000 : prng.pick([20, 2000])));
    const { end, recovered } = recoverTornLog([batchOf(100)], torn, prng);
    assert(end.kind !== "damaged" && recovered >= 1, JSON.stringify(end));
  });
});

test("log recovery: a record whose last few bytes are in an unwritten sector is torn", (t) => {
  for (let count = 1; count <= 8; count++) {
    const image = new LogImage();
    image.appendRecord(Buffer.alloc(505 + count, "value"));
    t.is(readLog(image.bytes().fill(0, 512)).end.kind, "torn");
    t.is(readLog(image.bytes().fill(1, 512)).end.kind, "damaged");
  }
});
