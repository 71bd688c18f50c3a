import { open, type FileHandle } from "node:fs/promises";
import { pathIn } from "../../../../worker/engine/volume-copies/listing.ts";

export const BLOCK_BYTES = 4096;

/** Reads the files of a snapshot by their paths in a stream, which has each file's commands in a row. */
export class StreamFiles {
  readonly #root: string;
  #open: { readonly path: string; readonly file: FileHandle } | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  async read(path: string, offset: number, length: number): Promise<Buffer> {
    if (this.#open?.path !== path) await this.close();
    this.#open ??= { path, file: await open(pathIn(this.#root, path)) };
    const buffer = Buffer.allocUnsafe(length);
    const { bytesRead } = await this.#open.file.read(buffer, 0, length, offset);
    return buffer.subarray(0, bytesRead);
  }

  async close(): Promise<void> {
    await this.#open?.file.close();
    this.#open = undefined;
  }
}

export function changedRanges(
  before: Buffer,
  after: Buffer,
): readonly (readonly [number, number])[] {
  const ranges: [number, number][] = [];
  for (let start = 0; start < after.length; start += BLOCK_BYTES) {
    const end = Math.min(start + BLOCK_BYTES, after.length);
    const last = ranges.at(-1);
    if (before.subarray(start, end).equals(after.subarray(start, end))) continue;
    if (last?.[1] === start) last[1] = end;
    else ranges.push([start, end]);
  }
  return ranges;
}
