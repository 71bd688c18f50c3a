import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import { withCheckedClones } from "../../../src/features/standby/node/btrfs/checked-clones.ts";
import { BLOCK_BYTES } from "../../../src/features/standby/node/btrfs/stream-files.ts";
import {
  ATTRIBUTE,
  COMMAND,
  HEADER,
  attribute,
  command,
  writeCommand,
} from "../../../src/features/standby/node/btrfs/stream-format.ts";

const ZEROS = Buffer.alloc(BLOCK_BYTES);
const PAGE = Buffer.alloc(BLOCK_BYTES, "p");
const END = command(COMMAND.end, []);

const text = (type: number, value: string): Buffer => attribute(type, Buffer.from(value));

function number(type: number, value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return attribute(type, bytes);
}

/** Clones two blocks of the base's `table` into a new file, which then takes that name. */
const DIFFERENCE = [
  HEADER,
  command(COMMAND.snapshot, [text(ATTRIBUTE.parentUuid, "base")]),
  command(COMMAND.clone, [
    text(ATTRIBUTE.path, "draft"),
    number(ATTRIBUTE.offset, 0),
    number(ATTRIBUTE.length, 2 * BLOCK_BYTES),
    text(ATTRIBUTE.parentUuid, "base"),
    text(ATTRIBUTE.sourcePath, "table"),
    number(ATTRIBUTE.sourceOffset, 0),
  ]),
  command(COMMAND.rename, [text(ATTRIBUTE.path, "draft"), text(ATTRIBUTE.newPath, "table")]),
];

/** Returns the stream that is sent if the base has only zeros, and the snapshot has `blocks`. */
function send(
  t: ExecutionContext,
  blocks: Buffer[],
  signal = new AbortController().signal,
): Promise<Buffer> {
  const folder = mkdtempSync(join(tmpdir(), "skein-clones-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  for (const [name, data] of Object.entries({ base: [ZEROS, ZEROS], snapshot: blocks })) {
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, "table"), Buffer.concat(data));
  }
  const stream = Readable.from([...DIFFERENCE, END]);
  return buffer(withCheckedClones(stream, join(folder, "snapshot"), join(folder, "base"), signal));
}

test("checked clones: a page that was cloned as zeros is written under the file's last name", async (t) => {
  const correction = writeCommand("table", BigInt(BLOCK_BYTES), PAGE);

  t.true((await send(t, [ZEROS, PAGE])).equals(Buffer.concat([...DIFFERENCE, correction, END])));
});

test("checked clones: a correct clone of zeros passes unchanged", async (t) => {
  t.true((await send(t, [ZEROS, ZEROS])).equals(Buffer.concat([...DIFFERENCE, END])));
});

test("checked clones: a cancelled round ends the comparison", async (t) => {
  const reason = new Error("cancelled");

  await t.throwsAsync(send(t, [ZEROS, ZEROS], AbortSignal.abort(reason)), { is: reason });
});
