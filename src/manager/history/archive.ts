import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import type { HistoryFile } from "../../model/generated/types.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import type { Context } from "../../system/context.ts";
import { newId } from "../../system/entropy.ts";
import {
  formatFileName,
  parseFileName,
  type FileName,
  type HistoryFiles,
} from "../../system/storage/history-files.ts";
import { FILE_BYTES, FILE_SPAN_MS } from "./core/retention.ts";

/** With one more line, and at three bytes per character, a block stays below 1 MiB. */
const BLOCK_CHARS = 128 << 10;
const WRITER_CHARS = 10;
const MAX_FLOORS = 10_000;

export interface ArchivedFile extends FileName, HistoryFile {}

export interface ArchiveDeps extends Pick<Context, "clock" | "entropy"> {
  readonly files: HistoryFiles;
  /** Files of the folder that began up to this time are unwanted. */
  readonly cutoffMs: (folder: string) => number;
}

/** A manager's own and copied files of lines, by folder. */
export class Archive {
  readonly #deps: ArchiveDeps;
  readonly #writer: string;
  readonly #folders = new Map<string, Map<string, ArchivedFile>>();
  /** The file of each folder to which this manager appends. */
  readonly #open = new Map<string, ArchivedFile>();
  /** The start of each folder's last deleted file. Otherwise managers would pass it back and forth. */
  readonly #floors = new Map<string, number>();
  readonly #listeners = new Set<(file: ArchivedFile, addedBytes: number) => void>();
  readonly #changes = new SerialQueue();
  #loading: Promise<void> | undefined;

  constructor(deps: ArchiveDeps) {
    this.#deps = deps;
    this.#writer = newId(deps.entropy).slice(0, WRITER_CHARS);
  }

  /** Lists the files once. The synchronous methods find none before that. */
  load(): Promise<void> {
    return (this.#loading ??= this.#deps.files.list().then(
      (files) => {
        for (const file of files) {
          const parsed = parseFileName(file.name);
          if (parsed) this.#index({ ...parsed, ...file });
        }
      },
      (error: unknown) => {
        this.#loading = undefined;
        throw error;
      },
    ));
  }

  folders(prefix = ""): readonly string[] {
    return [...this.#folders.keys()].filter((each) => each.startsWith(prefix));
  }

  /** Oldest first. Includes the unwanted files that are not deleted yet. */
  stored(folders: readonly string[]): readonly ArchivedFile[] {
    return folders
      .flatMap((each) => [...(this.#folders.get(each)?.values() ?? [])])
      .sort((left, right) => left.startMs - right.startMs);
  }

  /** Returns the files that may have been written to since that time, oldest first. */
  since(folders: readonly string[], sinceMs: number): readonly ArchivedFile[] {
    return this.stored(folders).filter(
      (each) => each.startMs + FILE_SPAN_MS >= sinceMs && this.isWanted(each),
    );
  }

  isWanted({ folder, startMs }: FileName): boolean {
    return startMs > this.#floorOf(folder);
  }

  /** Returns a function that unsubscribes. */
  onGrowth(listener: (file: ArchivedFile, addedBytes: number) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Yields the lines that contain `part`, in batches. */
  async *lines({ name, size }: HistoryFile, part = ""): AsyncGenerator<readonly string[]> {
    const { files } = this.#deps;
    for (let offset = 0; offset < size;) {
      // Lines that were added since the listing are omitted.
      const blocks = (await files.read(name, offset)).subarray(0, size - offset);
      if (blocks.length === 0) return;
      offset += blocks.length;
      const text = await files.unpack(blocks);
      yield text.includes(part)
        ? text.split("\n").filter((line) => line !== "" && line.includes(part))
        : [];
    }
  }

  /** Appends the lines that `linesFor` returns. It is called once it is this write's turn. */
  write(folder: string, linesFor: (isNewFile: boolean) => readonly string[]): Promise<void> {
    return this.#changes.run(async () => {
      await this.load();
      if (this.#floorOf(folder) === Infinity) return;
      let file = this.#fileToWrite(folder);
      const blocks = [];
      for (const text of joinInBlocks(linesFor(file.size === 0)))
        blocks.push(await this.#deps.files.pack(text));
      // After a failure, another manager may have copied bytes that this one would overwrite.
      this.#open.delete(folder);
      for (const block of blocks) file = await this.#append(file, block);
      if (file.size > 0) this.#open.set(folder, file);
    });
  }

  /** Extends the copy of another manager's file to its size there. */
  async copy(
    { name, size }: HistoryFile,
    read: (offset: number) => Promise<Uint8Array>,
  ): Promise<void> {
    const parsed = parseFileName(name);
    if (!parsed) return;
    await this.load();
    const ownSize = (): number => this.#folders.get(parsed.folder)?.get(name)?.size ?? 0;
    const isNeeded = (): boolean =>
      ownSize() < size && this.isWanted(parsed) && this.#open.get(parsed.folder)?.name !== name;
    while (isNeeded()) {
      const offset = ownSize();
      const blocks = await read(offset);
      if (blocks.length === 0) return;
      await this.#changes.run(async () => {
        // A third manager may have sent them first.
        if (isNeeded() && ownSize() === offset)
          await this.#append({ ...parsed, name, size: offset }, blocks);
      });
    }
  }

  remove(file: ArchivedFile): Promise<void> {
    return this.#changes.run(async () => {
      if (this.#floors.size >= MAX_FLOORS) this.#floors.clear();
      if (this.isWanted(file)) this.#floors.set(file.folder, file.startMs);
      await this.#deps.files.remove(file.name);
      this.#forget(file);
    });
  }

  #floorOf(folder: string): number {
    return Math.max(this.#deps.cutoffMs(folder), this.#floors.get(folder) ?? -Infinity);
  }

  /** Only the newest file of a folder of logs is continued, so that the files' order is that of the lines. */
  #fileToWrite(folder: string): ArchivedFile {
    const nowMs = Math.floor(this.#deps.clock.wallMs());
    const open = this.#open.get(folder);
    let newestMs = -Infinity;
    for (const { startMs } of this.#folders.get(folder)?.values() ?? [])
      if (startMs < nowMs + FILE_SPAN_MS) newestMs = Math.max(newestMs, startMs);
    if (open && open.size < FILE_BYTES && Math.abs(nowMs - open.startMs) < FILE_SPAN_MS) {
      const isInOrder = open.startMs >= newestMs || !folder.startsWith("logs/");
      if (isInOrder && this.isWanted(open)) return open;
    }
    const startMs = Math.max(nowMs, newestMs + 1, Math.floor(this.#floorOf(folder)) + 1);
    const parsed = { folder, startMs, writer: this.#writer };
    return { ...parsed, name: formatFileName(parsed), size: 0 };
  }

  async #append(file: ArchivedFile, blocks: Uint8Array): Promise<ArchivedFile> {
    const { files } = this.#deps;
    if (file.size === 0 && (await files.spareBytes()) < 0)
      throw new OperationalError("resourceExhausted", "The manager's disk is nearly full");
    try {
      await files.append(file.name, file.size, blocks);
    } catch (error) {
      if (errorCodeOf(error) === "notFound") this.#forget(file);
      throw error;
    }
    const grown = { ...file, size: file.size + blocks.length };
    this.#index(grown);
    for (const listener of this.#listeners) listener(grown, blocks.length);
    return grown;
  }

  #index(file: ArchivedFile): void {
    const own = this.#folders.get(file.folder) ?? new Map<string, ArchivedFile>();
    this.#folders.set(file.folder, own.set(file.name, file));
  }

  #forget({ folder, name }: ArchivedFile): void {
    const own = this.#folders.get(folder);
    own?.delete(name);
    if (own?.size === 0) this.#folders.delete(folder);
    if (this.#open.get(folder)?.name === name) this.#open.delete(folder);
  }
}

function* joinInBlocks(lines: readonly string[]): Generator<string> {
  let text = "";
  for (const line of lines) {
    text += `${line}\n`;
    if (text.length < BLOCK_CHARS) continue;
    yield text;
    text = "";
  }
  if (text !== "") yield text;
}
