// A block is a gzip member with its own length in an extra field (RFC 1952, 2.3.1.1). So `zcat`
// reads a file of blocks, and their boundaries can be found without decompression.

import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";

const PLAIN_HEADER_BYTES = 10;
/** Sets FEXTRA, and opens the subfield "SK" of four bytes. */
const HEADER = Buffer.from("1f8b08040000000000ff0800534b0400", "hex");
const LEAST_BYTES = HEADER.length + 4 + 8;
/** Bounds the text that one turn of the event loop has to parse. */
const BATCH_TEXT_BYTES = 512 << 10;
const LIMITS = { maxOutputLength: 4 << 20, chunkSize: 128 << 10 };

export async function packBlock(text: string): Promise<Uint8Array> {
  const body = (await promisify(gzip)(text)).subarray(PLAIN_HEADER_BYTES);
  const block = Buffer.concat([HEADER, Buffer.alloc(4), body]);
  block.writeUInt32LE(block.length, HEADER.length);
  return block;
}

/** Skips damaged blocks. */
export async function unpackBlocks(bytes: Uint8Array): Promise<string> {
  const unpack = (part: Uint8Array): Promise<string | undefined> =>
    promisify(gunzip)(part, LIMITS).then(String, () => undefined);
  const whole = await unpack(bytes);
  if (whole !== undefined) return whole;
  let text = "";
  for (const block of blocksIn(Buffer.from(bytes))) text += (await unpack(block)) ?? "";
  return text;
}

/** Returns as many whole blocks as should be unpacked at once. */
export function leadingBlocks(bytes: Buffer): Buffer {
  let [length, textBytes] = [0, 0];
  for (const block of blocksIn(bytes)) {
    length += block.length;
    textBytes += textBytesOf(block);
    if (textBytes >= BATCH_TEXT_BYTES) break;
  }
  return bytes.subarray(0, length);
}

export function intactLength(bytes: Buffer): number {
  return [...blocksIn(bytes)].reduce((sum, { length }) => sum + length, 0);
}

function* blocksIn(bytes: Buffer): Generator<Buffer> {
  for (let rest = bytes; rest.length >= LEAST_BYTES;) {
    const length = rest.readUInt32LE(HEADER.length);
    if (!HEADER.equals(rest.subarray(0, HEADER.length))) return;
    if (length < LEAST_BYTES || length > rest.length) return;
    const block = rest.subarray(0, length);
    // After a power cut, a file can have its full length, and end in zeros.
    if (textBytesOf(block) === 0) return;
    yield block;
    rest = rest.subarray(length);
  }
}

function textBytesOf(block: Buffer): number {
  return block.readUInt32LE(block.length - 4);
}
