import type { Prng } from "../../src/base/prng.ts";
import { maskedCrc, readLog, type LogEnd } from "../../src/system/real/leveldb/level-log.ts";
import type { StorageChange } from "../../src/system/storage/storage.ts";
import { chance } from "../support/random.ts";

const BLOCK_BYTES = 32_768;
const HEADER_BYTES = 7;
const SECTOR_BYTES = 512;
const [FULL, FIRST, MIDDLE, LAST] = [1, 2, 3, 4] as const;

/** The bytes of a LevelDB log file. Source: LevelDB doc/log_format.md, db/write_batch.cc. */
export class LogImage {
  readonly #parts: Uint8Array[] = [];
  #length = 0;
  #sequence = 1;

  get length(): number {
    return this.#length;
  }

  /** `zeros` is the preallocated space after the last record. */
  bytes(zeros = 0): Buffer {
    return Buffer.concat(this.#parts, this.#length + zeros);
  }

  appendBatch(batch: readonly StorageChange[]): void {
    const header = Buffer.alloc(12);
    header.writeUInt32LE(this.#sequence);
    header.writeUInt32LE(batch.length, 8);
    this.#sequence += batch.length;
    const changes = batch.flatMap((change) => [
      Uint8Array.of(change.type === "put" ? 1 : 0),
      ...withLength(Buffer.from(change.key)),
      ...(change.type === "put" ? withLength(change.value) : []),
    ]);
    this.appendRecord(Buffer.concat([header, ...changes]));
  }

  appendRecord(record: Uint8Array): void {
    for (let rest = record, isFirst = true; isFirst || rest.length > 0; isFirst = false) {
      if (this.#leftInBlock < HEADER_BYTES) this.#push(new Uint8Array(this.#leftInBlock));
      const data = rest.subarray(0, this.#leftInBlock - HEADER_BYTES);
      rest = rest.subarray(data.length);
      const [ending, continued] = isFirst ? [FULL, FIRST] : [LAST, MIDDLE];
      const fragment = Buffer.concat([new Uint8Array(HEADER_BYTES), data]);
      fragment.writeUInt16LE(data.length, 4);
      fragment.writeUInt8(rest.length === 0 ? ending : continued, 6);
      fragment.writeUInt32LE(maskedCrc(fragment.subarray(6)));
      this.#push(fragment);
    }
  }

  get #leftInBlock(): number {
    return BLOCK_BYTES - (this.#length % BLOCK_BYTES);
  }

  #push(part: Uint8Array): void {
    this.#parts.push(part);
    this.#length += part.length;
  }
}

function withLength(bytes: Uint8Array): readonly Uint8Array[] {
  const varint: number[] = [];
  let rest = bytes.length;
  for (; rest >= 0x80; rest >>>= 7) varint.push((rest & 0x7f) | 0x80);
  return [Uint8Array.of(...varint, rest), bytes];
}

export interface TornLog {
  /** Number of batches that recovery read back. */
  readonly recovered: number;
  readonly end: LogEnd;
  readonly spansBlocks: boolean;
}

/**
 * Writes `complete` and a random subset of the sectors of `torn`, then reads the file with the
 * daemon's recovery code.
 */
export function recoverTornLog(
  complete: readonly (readonly StorageChange[])[],
  torn: readonly StorageChange[],
  prng: Prng,
): TornLog {
  const image = new LogImage();
  for (const batch of complete) image.appendBatch(batch);
  // A simulated log is short. A filler record moves the torn batch close to a boundary.
  const unit = prng.pick([SECTOR_BYTES, BLOCK_BYTES]);
  const gap = prng.below(prng.pick([16, 128, SECTOR_BYTES]));
  image.appendRecord(Buffer.alloc(unit - ((image.length + HEADER_BYTES + gap) % unit), 0xff));
  const start = image.length;
  image.appendBatch(torn);
  const isPreallocated = chance(prng, 0.7);
  const bytes = image.bytes(isPreallocated ? 2 * SECTOR_BYTES : 0);

  const sectors: number[] = [];
  for (let at = start - (start % SECTOR_BYTES); at < image.length; at += SECTOR_BYTES)
    sectors.push(at);
  const lostCount = chance(prng, 0.5) ? 1 : 1 + prng.below(sectors.length);
  for (const at of prng.shuffle(sectors).slice(0, lostCount))
    bytes.fill(0, Math.max(at, start), Math.min(at + SECTOR_BYTES, image.length));
  // The size of a growing file can be durable before or after its data.
  const isShort = !isPreallocated && chance(prng, 0.5);
  const size = isShort ? Math.max(start, prng.pick(sectors)) : bytes.length;

  const { records, end } = readLog(bytes.subarray(0, size));
  const spansBlocks = (start % BLOCK_BYTES) + image.length - start > BLOCK_BYTES;
  return { recovered: records.length - 1, end, spansBlocks };
}
