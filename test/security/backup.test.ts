import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import test from "ava";
import { crc32c } from "../../src/base/bytes/crc32c.ts";
import { verifyBackup } from "../../src/security/backup/backup-file.ts";
import { readKeyFile } from "../../src/security/backup/passphrase.ts";
import { openRecords } from "../../src/security/backup/records.ts";
import { passphrase, temporaryFolder } from "../node/state-backup/support.ts";

/** A file of format 1 with the records "one" and "two". It must stay readable. */
const [HEADER, ONE, TWO, END] = [
  "U0tFSU5CQUsAAAABBwcHBwcHBwcHBwcHBwcHB9sRIWAjjITVpS1Yfmex9eI++aDW",
  "AAAABUyhmACOGUp5Kz8XmTuGUMKjt02kWA==",
  "AAAABR0la8YFjk+BH36uHx9olue6qga6IA==",
  "AAAAAIxsSFCHaV1LRPwV6OgniAM=",
].map((text) => Buffer.from(text, "base64")) as [Buffer, Buffer, Buffer, Buffer];

const open = (chunks: readonly Buffer[]): Promise<Buffer> =>
  buffer(openRecords(Readable.from(chunks), passphrase));
const flip = (bytes: Buffer, at: number): Buffer =>
  Buffer.from(bytes.map((byte, index) => (index === at ? byte ^ 1 : byte)));

const newer = Buffer.from(HEADER);
newer.writeUInt32BE(2, 8);
newer.writeUInt32BE(crc32c(newer.subarray(0, 44)), 44);

test("backup file: format 1 is readable, one byte at a time", async (t) => {
  const bytes = [...Buffer.concat([HEADER, ONE, TWO, END])].map((byte) => Buffer.of(byte));
  t.is(String(await open(bytes)), "onetwo");
});

for (const [title, chunks, message] of [
  ["an empty file", [], /not a Skein backup/],
  ["a newer format", [newer], /has format 2.*Upgrade/],
  ["a damaged salt", [flip(HEADER, 20), ONE, TWO, END], /header is corrupt/],
  ["a damaged length", [HEADER, flip(ONE, 0), TWO, END], /byte 48 is corrupt/],
  ["damaged data", [HEADER, flip(ONE, 5), TWO, END], /byte 48 is corrupt/],
  ["a missing record", [HEADER, ONE, END], /is corrupt/],
  ["a missing end", [HEADER, ONE, TWO], /truncated/],
  ["trailing data", [HEADER, ONE, TWO, END, END], /after its last record/],
] as const) {
  test(`backup file: rejects ${title}`, async (t) => {
    await t.throwsAsync(open(chunks), { message });
  });
}

test("backup file: rejects a first record that is not a manifest", async (t) => {
  await t.throwsAsync(verifyBackup(Readable.from([HEADER, ONE, TWO, END]), passphrase), {
    message: /manifest is invalid/,
  });
});

test("key file: text survives other encodings and line endings, and binary keys stay exact", async (t) => {
  const path = join(temporaryFolder(t), "key");
  const read = (contents: string | Buffer): Promise<Uint8Array> => {
    writeFileSync(path, contents);
    return readKeyFile(path);
  };
  const saved = "\ufeffcafe\u0301\r\nau lait\r\n";
  t.deepEqual(await read(saved), Buffer.from("caf\u00e9\nau lait"));
  t.deepEqual(await read(Buffer.from(saved, "utf16le")), await read(saved));
  t.deepEqual(await read("  caf\u00e9 \n\n\tau\u00a0lait"), await read(saved));
  t.deepEqual(await read(Buffer.of(0x80, 13, 10)), Buffer.of(0x80, 13, 10));
  await t.throwsAsync(read(Buffer.alloc(10_000)), { message: /too large/ });
});
