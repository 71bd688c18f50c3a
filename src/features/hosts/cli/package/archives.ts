import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { pack } from "tar-stream";
import { must } from "../../../../base/assert.ts";
import type { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import { inChunks } from "./chunks.ts";

/** Contents by relative path. A path that ends with "/" is an empty directory. */
export type Files = ReadonlyMap<string, Buffer>;

export interface ArchiveOptions {
  /** The time of every entry, so that equal files give equal archives. */
  readonly timeMs: number;
  /** Of gzip. */
  readonly level?: number;
  readonly signal?: AbortSignal;
  readonly bar?: TransferBar;
}

const GZIP_BYTES = 1 << 17;
const AR_MAGIC = "!<arch>\n";
/** Widths of a member's name, time, owner, group, mode and size. Source: ar(5). */
const AR_FIELDS = [16, 12, 6, 6, 8, 10];
const AR_HEADER_BYTES = 60;

export function below(folder: string, files: Files): Files {
  return new Map([...files].map(([path, bytes]) => [`${folder}/${path}`, bytes]));
}

export function sizeOf(files: Files): number {
  return [...files.values()].reduce((sum, { length }) => sum + length, 0);
}

/** Follows from the contents, because the modes in a checkout or an npm package depend on the umask. */
export function modeOf(bytes: Buffer): number {
  const start = bytes.toString("latin1", 0, 4);
  return start.startsWith("#!") || start === "\u007FELF" ? 0o755 : 0o644;
}

/** Returns a compressed tar archive of the files and their directories, all owned by root. */
export async function tarGz(files: Files, options: ArchiveOptions): Promise<Buffer> {
  const { timeMs, level = 6, signal, bar } = options;
  const common = { mtime: new Date(timeMs), uname: "root", gname: "root" };
  const parents = [...files.keys()].flatMap((path) =>
    [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1)),
  );
  const tar = pack();
  for (const name of [...new Set([...parents, ...files.keys()])].sort()) {
    const bytes = name.endsWith("/") ? undefined : files.get(name);
    if (bytes) tar.entry({ ...common, name, mode: modeOf(bytes) }, bytes);
    else tar.entry({ ...common, name, mode: 0o755, type: "directory" });
  }
  tar.finalize();
  const chunks = bar ? bar.follow(inChunks(tar as AsyncIterable<Buffer>), sizeOf(files)) : tar;
  return pipeline(chunks, createGzip({ level, chunkSize: GZIP_BYTES }), buffer, { signal });
}

/** Returns the `ar` archive that encloses a Debian package. Of the laptop's programs, none writes it everywhere. */
export function ar(members: Files, timeMs: number): Buffer {
  const parts = [...members].flatMap(([name, bytes]) => {
    const fields = [name, Math.floor(timeMs / 1000), 0, 0, 100_644, bytes.length];
    const header = AR_FIELDS.map((width, index) => String(fields[index]).padEnd(width)).join("");
    return [Buffer.from(`${header}\`\n`), bytes, Buffer.from("\n".repeat(bytes.length % 2))];
  });
  return Buffer.concat([Buffer.from(AR_MAGIC), ...parts]);
}

/** Returns a member of an `ar` archive whose checksum was verified. */
export function arMember(archive: Buffer, name: string): Buffer {
  const members = new Map<string, Buffer>();
  for (let at = AR_MAGIC.length; at < archive.length;) {
    const header = archive.toString("latin1", at, (at += AR_HEADER_BYTES));
    const size = Number(header.slice(-12, -2));
    members.set(header.slice(0, AR_FIELDS[0]).trim(), archive.subarray(at, at + size));
    at += size + (size % 2);
  }
  return must(members.get(name), `the archive has ${name}`);
}
