// Btrfs compares extents, not contents. From a later base, it sends all of an extent (up to 128 MiB) of which one
// page has been overwritten since. Each point of a database could then take as much space as the data.

import { open, type FileHandle } from "node:fs/promises";
import { pathIn } from "../../../../worker/engine/volume-copies/listing.ts";
import {
  ATTRIBUTE,
  COMMAND,
  HEADER,
  attribute,
  command,
  parseCommand,
  partsOf,
} from "./stream-format.ts";

const BLOCK_BYTES = 4096;
const CHUNK_BYTES = 64 << 10;
/** Beyond this many new paths, the rest of the stream passes unchanged. */
const MAX_PATHS = 200_000;

/** Omits the writes that would change nothing in `base`. The stream must be from this host's kernel. */
export async function* changedBlocks(
  stream: AsyncIterable<Uint8Array>,
  base: string,
): AsyncGenerator<Uint8Array> {
  const filter = new WriteFilter(base);
  let [batch, bytes]: [Buffer[], number] = [[], 0];
  try {
    for await (const part of partsOf(stream)) {
      batch.push(...(part === HEADER ? [part] : await filter.apply(part)));
      // Omitted bytes count, so that the reader can pause the work.
      if ((bytes += part.length) < CHUNK_BYTES) continue;
      yield Buffer.concat(batch);
      [batch, bytes] = [[], 0];
    }
    yield Buffer.concat(batch);
  } finally {
    await filter.close();
  }
}

class WriteFilter {
  readonly #base: string;
  /** At or below these, the receiver may no longer have the base's file. */
  readonly #changedPaths = new Set<string>();
  #open: { readonly path: string; readonly file: FileHandle } | undefined;

  constructor(base: string) {
    this.#base = base;
  }

  /** Returns the commands that replace this one. */
  async apply(bytes: Buffer): Promise<readonly Buffer[]> {
    if (this.#changedPaths.size > MAX_PATHS) return [bytes];
    const { type, attributes } = parseCommand(bytes);
    const path =
      (attributes.get(ATTRIBUTE.newPath) ?? attributes.get(ATTRIBUTE.path))?.toString("latin1") ??
      "";
    // The range has every command that creates or renames an entry.
    if ((type >= COMMAND.mkfile && type <= COMMAND.link) || type === COMMAND.truncate)
      this.#changedPaths.add(path);
    const [data, offset] = [
      attributes.get(ATTRIBUTE.data),
      attributes.get(ATTRIBUTE.offset)?.readBigUInt64LE(),
    ];
    if (type !== COMMAND.write || !data || offset === undefined) return [bytes];
    if (offset > Number.MAX_SAFE_INTEGER || this.#isChanged(path)) return [bytes];
    const before = await this.#read(path, Number(offset), data.length);
    return changedRanges(before, data).map(([start, end]) =>
      end - start === data.length
        ? bytes
        : writeCommand(path, offset + BigInt(start), data.subarray(start, end)),
    );
  }

  async close(): Promise<void> {
    await this.#open?.file.close();
    this.#open = undefined;
  }

  #isChanged(path: string): boolean {
    for (let end = path.length; end > 0; end = path.lastIndexOf("/", end - 1))
      if (this.#changedPaths.has(path.slice(0, end))) return true;
    return false;
  }

  async #read(path: string, offset: number, length: number): Promise<Buffer> {
    if (this.#open?.path !== path) await this.close();
    this.#open ??= { path, file: await open(pathIn(this.#base, path)) };
    const { buffer, bytesRead } = await this.#open.file.read(
      Buffer.allocUnsafe(length),
      0,
      length,
      offset,
    );
    return buffer.subarray(0, bytesRead);
  }
}

function changedRanges(before: Buffer, after: Buffer): readonly (readonly [number, number])[] {
  const ranges: [number, number][] = [];
  for (let start = 0; start < after.length; start += BLOCK_BYTES) {
    const [end, last] = [Math.min(start + BLOCK_BYTES, after.length), ranges.at(-1)];
    if (before.subarray(start, end).equals(after.subarray(start, end))) continue;
    if (last?.[1] === start) last[1] = end;
    else ranges.push([start, end]);
  }
  return ranges;
}

function writeCommand(path: string, offset: bigint, data: Buffer): Buffer {
  const position = Buffer.alloc(8);
  position.writeBigUInt64LE(offset);
  return command(COMMAND.write, [
    attribute(ATTRIBUTE.path, Buffer.from(path, "latin1")),
    attribute(ATTRIBUTE.offset, position),
    attribute(ATTRIBUTE.data, data),
  ]);
}
