// A write into space from `fallocate` can be in progress during a snapshot. That snapshot reads zeros there, and the next
// one reads the data, from the same blocks of the disk. `btrfs send` sees shared blocks, and has the receiver clone the
// zeros. So each clone of zeros is compared with the file, and corrected at the end, where the stream's paths are final.

import { BLOCK_BYTES, StreamFiles, changedRanges } from "./stream-files.ts";
import {
  ATTRIBUTE,
  COMMAND,
  HEADER,
  attribute,
  command,
  parseCommand,
  partsOf,
  textOf,
  writeCommand,
  type Attributes,
} from "./stream-format.ts";
import { LostModes } from "./lost-modes.ts";
import { StreamPaths } from "./stream-paths.ts";

const CHUNK_BYTES = 64 << 10;
/** A command has at most 64 KiB, with its path. */
const WRITE_BYTES = 32 << 10;
const COMPARED_BYTES = 1 << 20;
const ZEROS = Buffer.alloc(BLOCK_BYTES);

interface Clone {
  readonly offset: number;
  readonly length: number;
  /** In the base. Undefined for a file of the new snapshot that has doubtful clones itself. */
  readonly source: { readonly path: string; readonly offset: number } | undefined;
}

interface DoubtfulFile {
  readonly clones: Clone[];
  /** Of the command that sets the file's times, which a correction would change. */
  times?: Attributes;
}

/** `stream` is this host's difference of `snapshot` from `base`. Lost modes are corrected in the same pass. */
export async function* withCheckedClones(
  stream: AsyncIterable<Uint8Array>,
  snapshot: string,
  base: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const check = new CloneCheck(snapshot, base);
  const modes = new LostModes(snapshot);
  let batch: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const part of partsOf(stream)) {
      const parsed = part === HEADER ? undefined : parseCommand(part);
      if (parsed) {
        modes.see(parsed.type, parsed.attributes);
        await check.see(parsed.type, parsed.attributes);
      }
      for (const source of parsed?.type === COMMAND.end ? [check, modes] : [])
        for await (const each of source.corrections(signal))
          yield Buffer.concat([...batch.splice(0), each]);
      batch.push(part);
      if ((bytes += part.length) < CHUNK_BYTES) continue;
      yield Buffer.concat(batch);
      [batch, bytes] = [[], 0];
    }
    if (batch.length > 0) yield Buffer.concat(batch);
  } finally {
    await check.close();
  }
}

class CloneCheck {
  readonly #snapshot: StreamFiles;
  readonly #base: StreamFiles;
  #baseUuid = "";
  readonly #files = new StreamPaths<DoubtfulFile>();

  constructor(snapshot: string, base: string) {
    this.#snapshot = new StreamFiles(snapshot);
    this.#base = new StreamFiles(base);
  }

  async see(type: number, attributes: Attributes): Promise<void> {
    const path = textOf(attributes, ATTRIBUTE.path);
    if (type === COMMAND.snapshot) this.#baseUuid = textOf(attributes, ATTRIBUTE.parentUuid);
    if (type === COMMAND.rename) this.#files.rename(path, textOf(attributes, ATTRIBUTE.newPath));
    if (type === COMMAND.clone) await this.#seeClone(path, attributes);
    const file = type === COMMAND.utimes ? this.#files.get(path) : undefined;
    // Copied, because each value is a view of a whole chunk.
    if (file)
      file.times = new Map([...attributes].map(([key, value]) => [key, Buffer.from(value)]));
  }

  async *corrections(signal: AbortSignal): AsyncGenerator<Buffer> {
    for (const [path, { clones, times }] of this.#files.entries()) {
      for (const clone of clones) yield* this.#writesFor(path, clone, signal);
      if (!times) continue;
      const renamed = new Map(times).set(ATTRIBUTE.path, Buffer.from(path, "latin1"));
      yield command(
        COMMAND.utimes,
        [...renamed].map(([key, value]) => attribute(key, value)),
      );
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#snapshot.close(), this.#base.close()]);
  }

  /** A clone lies within one extent of its source. If its first block has data, that extent is written. */
  async #seeClone(path: string, attributes: Attributes): Promise<void> {
    const numberOf = (key: number): number => Number(attributes.get(key)?.readBigUInt64LE());
    const source = {
      path: textOf(attributes, ATTRIBUTE.sourcePath),
      offset: numberOf(ATTRIBUTE.sourceOffset),
    };
    const isOfBase = textOf(attributes, ATTRIBUTE.parentUuid) === this.#baseUuid;
    const isDoubtful = isOfBase
      ? isZeros(await this.#base.read(source.path, source.offset, BLOCK_BYTES))
      : this.#files.get(source.path) !== undefined;
    if (!isDoubtful) return;
    const file = this.#files.get(path) ?? this.#files.put(path, { clones: [] });
    const offset = numberOf(ATTRIBUTE.offset);
    const length = numberOf(ATTRIBUTE.length);
    file.clones.push({ offset, length, source: isOfBase ? source : undefined });
  }

  async *#writesFor(
    path: string,
    { offset, length, source }: Clone,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer> {
    for (let done = 0; done < length; done += COMPARED_BYTES) {
      signal.throwIfAborted();
      const bytes = Math.min(COMPARED_BYTES, length - done);
      const wanted = await this.#snapshot.read(path, offset + done, bytes);
      const cloned = source && (await this.#base.read(source.path, source.offset + done, bytes));
      if (cloned?.equals(wanted) === true) continue;
      for (const [start, end] of changedRanges(cloned ?? Buffer.alloc(0), wanted))
        for (let at = start; at < end; at += WRITE_BYTES) {
          const data = wanted.subarray(at, Math.min(end, at + WRITE_BYTES));
          yield writeCommand(path, BigInt(offset + done + at), data);
        }
    }
  }
}

function isZeros(block: Buffer): boolean {
  return block.equals(ZEROS.subarray(0, block.length));
}
