import { LevelReader } from "./level-reader.ts";
import { maskedCrc } from "./level-log.ts";
import { decompressSnappy } from "./snappy.ts";

/**
 * Verifies the block checksums of a table. LevelDB has an option for this, but its Node.js
 * binding does not expose it.
 *
 *   table   ┌ blocks ─┬ index block ┬ footer 48 ─────────────────────────────────────┐
 *   block   ┌ contents ─┬ compression 1 ┬ checksum 4 ┐
 *   footer  ┌ meta index handle ┬ index handle ┬ … ┬ magic 8 ┐
 *
 * Source: LevelDB doc/table_format.md.
 */
const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;
const TRAILER_BYTES = 5;
const [PLAIN, SNAPPY] = [0, 1] as const;

interface BlockHandle {
  readonly offset: number;
  readonly size: number;
}

/** Throws a RangeError that describes the corruption and its offset. */
export function checkTable(bytes: Uint8Array): void {
  const footerAt = bytes.length - FOOTER_BYTES;
  if (footerAt < 0) throw new RangeError("it is truncated");
  const view = new DataView(bytes.buffer, bytes.byteOffset + footerAt, FOOTER_BYTES);
  if (view.getBigUint64(FOOTER_BYTES - 8, true) !== MAGIC) throw new RangeError("it has no footer");
  const footer = new LevelReader(bytes, footerAt);
  for (const handle of [readHandle(footer), readHandle(footer)]) {
    for (const inner of readIndexHandles(blockAt(bytes, handle))) blockAt(bytes, inner);
  }
}

/** Verifies and decompresses a block. */
function blockAt(bytes: Uint8Array, { offset, size }: BlockHandle): Uint8Array {
  const at = `the block at byte ${offset}`;
  const end = offset + size;
  if (end + TRAILER_BYTES > bytes.length) throw new RangeError(`${at} is truncated`);
  const stored = new DataView(bytes.buffer, bytes.byteOffset + end + 1, 4).getUint32(0, true);
  if (maskedCrc(bytes.subarray(offset, end + 1)) !== stored) {
    throw new RangeError(`${at} has a wrong checksum`);
  }
  const contents = bytes.subarray(offset, end);
  if (bytes[end] === PLAIN) return contents;
  if (bytes[end] === SNAPPY) return decompressSnappy(contents);
  throw new RangeError(`${at} has an unknown compression type`);
}

/** The handles are the values of the index entries, which precede the restart points. */
function readIndexHandles(block: Uint8Array): readonly BlockHandle[] {
  if (block.length < 4) throw new RangeError("its index is truncated");
  const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
  const entriesEnd = block.length - 4 - 4 * view.getUint32(block.length - 4, true);
  const handles: BlockHandle[] = [];
  const reader = new LevelReader(block);
  while (reader.at < entriesEnd) {
    reader.varint(); // Skip the length of the shared key prefix.
    const keyBytes = reader.varint();
    const valueBytes = reader.varint();
    reader.bytes(keyBytes);
    handles.push(readHandle(new LevelReader(reader.bytes(valueBytes))));
  }
  return handles;
}

function readHandle(reader: LevelReader): BlockHandle {
  return { offset: reader.varint(), size: reader.varint() };
}
