import type { HistoryFile } from "../../model/generated/types.ts";

/**
 * Seam for a manager's history: files that only grow, by compressed blocks of lines. Nothing is
 * synced, so a power cut can shorten a file. Failures must not stop the manager.
 */
export interface HistoryFiles {
  /** Truncates incomplete blocks, so it must not overlap with a write. */
  list(): Promise<readonly HistoryFile[]>;
  /** Compresses at most 1 MiB into one block. */
  pack(text: string): Promise<Uint8Array>;
  /** Skips damaged blocks. */
  unpack(blocks: Uint8Array): Promise<string>;
  /** Throws `notFound` unless the file has `offset` bytes. */
  append(name: string, offset: number, blocks: Uint8Array): Promise<void>;
  /** Returns some whole blocks, or none if the file ends, is damaged there or does not exist. */
  read(name: string, offset: number): Promise<Uint8Array>;
  /** Succeeds if the file does not exist. */
  remove(name: string): Promise<void>;
  /** Free space beyond the reserve of the Raft log and the engine. May be negative. */
  spareBytes(): Promise<number>;
  /** Stores one time, cheaply enough for every few seconds. */
  mark(atMs: number): Promise<void>;
  lastMarkMs(): Promise<number | undefined>;
}

const NAME =
  /^([a-z]+(?:\/\w[\w.@-]{0,200})?)\/(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)-(\w{1,32})\.gz$/;

export interface FileName {
  /** A kind of record, such as `events`, with at most one folder below it. */
  readonly folder: string;
  readonly startMs: number;
  /** One run of one manager. Other managers only copy the file, so copies differ only in length. */
  readonly writer: string;
}

export function formatFileName({ folder, startMs, writer }: FileName): string {
  return `${folder}/${new Date(startMs).toISOString().replaceAll(":", "")}-${writer}.gz`;
}

export function parseFileName(name: string): FileName | undefined {
  const [, folder = "", hour, minute, second, writer] = NAME.exec(name) ?? [];
  const startMs = Date.parse(`${hour}:${minute}:${second}`);
  return writer === undefined || Number.isNaN(startMs) ? undefined : { folder, startMs, writer };
}
