// Btrfs compares extents, not contents. From a later base, it sends all of an extent (up to 128 MiB) of which one
// page has been overwritten since. Each point of a database could then take as much space as the data.

import { StreamFiles, changedRanges } from "./stream-files.ts";
import {
  ATTRIBUTE,
  COMMAND,
  HEADER,
  parseCommand,
  partsOf,
  writeCommand,
} from "./stream-format.ts";

const CHUNK_BYTES = 64 << 10;
/** Beyond this many new paths, the rest of the stream passes unchanged. */
const MAX_PATHS = 200_000;

/** Omits the writes that would change nothing in `base`. The stream must be from this host's kernel. */
export async function* changedBlocks(
  stream: AsyncIterable<Uint8Array>,
  base: string,
): AsyncGenerator<Uint8Array> {
  const filter = new WriteFilter(base);
  let batch: Buffer[] = [];
  let bytes = 0;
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
  readonly #base: StreamFiles;
  /** At or below these, the receiver may no longer have the base's file. */
  readonly #changedPaths = new Set<string>();

  constructor(base: string) {
    this.#base = new StreamFiles(base);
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
    const data = attributes.get(ATTRIBUTE.data);
    const offset = attributes.get(ATTRIBUTE.offset)?.readBigUInt64LE();
    if (type !== COMMAND.write || !data || offset === undefined) return [bytes];
    if (offset > Number.MAX_SAFE_INTEGER || this.#isChanged(path)) return [bytes];
    const before = await this.#base.read(path, Number(offset), data.length);
    return changedRanges(before, data).map(([start, end]) =>
      end - start === data.length
        ? bytes
        : writeCommand(path, offset + BigInt(start), data.subarray(start, end)),
    );
  }

  async close(): Promise<void> {
    await this.#base.close();
  }

  #isChanged(path: string): boolean {
    for (let end = path.length; end > 0; end = path.lastIndexOf("/", end - 1))
      if (this.#changedPaths.has(path.slice(0, end))) return true;
    return false;
  }
}
