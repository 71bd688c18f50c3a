import {
  mkdir,
  open,
  readFile,
  readdir,
  rm,
  rmdir,
  stat,
  truncate,
  utimes,
  writeFile,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import { OperationalError, errnoOf, messageOf } from "../../base/errors.ts";
import type { HistoryFile } from "../../model/generated/types.ts";
import { SerialQueue } from "../async/serial-queue.ts";
import { parseFileName, type HistoryFiles } from "../storage/history-files.ts";
import { ignoreMissing, spaceOf } from "./blob-directory.ts";
import { intactLength, leadingBlocks, packBlock, unpackBlocks } from "./gzip-blocks.ts";

/** Exceeds the largest block. */
const READ_BYTES = 1100 << 10;
/** The kernel has written back anything this much older than the last write. */
const WRITEBACK_MS = 120_000;
const MAX_WAITING = 1000;
/** An empty file, whose modification time is the mark. */
const MARK = "last-leader";

/** The history in one directory, which is created by the first write. Other files in it are left alone. */
export class HistoryDirectory implements HistoryFiles {
  readonly #path: string;
  /** Uses one of Node.js's four threads, so that the Raft log always finds a free one. */
  readonly #queue = new SerialQueue(MAX_WAITING);

  constructor(path: string) {
    this.#path = path;
  }

  list(): Promise<readonly HistoryFile[]> {
    return this.#run(async () => {
      const files = [];
      for (const name of await this.#names()) {
        const { size, mtimeMs } = await stat(this.#pathOf(name));
        files.push({ name, size, mtimeMs });
      }
      const lastMs = files.reduce((ms, { mtimeMs }) => Math.max(ms, mtimeMs), 0);
      for (const file of files.filter(({ mtimeMs }) => lastMs - mtimeMs < WRITEBACK_MS)) {
        const size = intactLength(await readFile(this.#pathOf(file.name)));
        if (size < file.size) await truncate(this.#pathOf(file.name), size);
        file.size = size;
      }
      return files.map(({ name, size }) => ({ name, size }));
    });
  }

  pack(text: string): Promise<Uint8Array> {
    return this.#run(() => packBlock(text));
  }

  unpack(blocks: Uint8Array): Promise<string> {
    return this.#run(() => unpackBlocks(blocks));
  }

  append(name: string, offset: number, blocks: Uint8Array): Promise<void> {
    return this.#run(async () => {
      const path = this.#pathOf(name);
      const size = (await stat(path).catch(ignoreMissing))?.size ?? 0;
      if (size < offset) throw new OperationalError("notFound", `${path} was deleted or truncated`);
      if (size > offset) await truncate(path, offset); // An earlier write has failed halfway.
      if (size === 0) await mkdir(dirname(path), { recursive: true, mode: 0o700 });
      await writeFile(path, blocks, { flag: "a", mode: 0o600 });
    });
  }

  read(name: string, offset: number): Promise<Uint8Array> {
    return this.#run(async () => {
      const file = await open(this.#pathOf(name)).catch(ignoreMissing);
      if (!file) return new Uint8Array(0);
      try {
        const { size } = await file.stat();
        const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(READ_BYTES, size - offset)));
        const { bytesRead } = await file.read(buffer, 0, buffer.length, Math.min(offset, size));
        return leadingBlocks(buffer.subarray(0, bytesRead));
      } finally {
        await file.close();
      }
    });
  }

  remove(name: string): Promise<void> {
    return this.#run(async () => {
      await rm(this.#pathOf(name), { force: true });
      for (let folder = dirname(name); folder !== "."; folder = dirname(folder))
        await rmdir(join(this.#path, folder)).catch(() => undefined);
    });
  }

  async removeAll(): Promise<void> {
    for (const name of await this.#names()) await this.remove(name);
    await rm(join(this.#path, MARK), { force: true });
    await rmdir(this.#path).catch(() => undefined);
  }

  spareBytes(): Promise<number> {
    return this.#run(async () => {
      const { free, reserve } = await spaceOf(this.#path).catch(() => spaceOf(dirname(this.#path)));
      return free - reserve;
    });
  }

  mark(atMs: number): Promise<void> {
    const path = join(this.#path, MARK);
    const touch = (): Promise<void> => utimes(path, atMs / 1000, atMs / 1000);
    return this.#run(() =>
      touch().catch(async () => {
        await mkdir(this.#path, { mode: 0o700 }).catch(() => undefined);
        await writeFile(path, "", { mode: 0o600 });
        await touch();
      }),
    );
  }

  lastMarkMs(): Promise<number | undefined> {
    return this.#run(async () => {
      const found = await stat(join(this.#path, MARK)).catch(ignoreMissing);
      return found && Math.round(found.mtimeMs);
    });
  }

  async #names(): Promise<readonly string[]> {
    const names = await readdir(this.#path, { recursive: true }).catch(ignoreMissing);
    return names?.filter((name) => parseFileName(name)) ?? [];
  }

  #pathOf(name: string): string {
    if (parseFileName(name)) return join(this.#path, name);
    throw new OperationalError("invalidArgument", "name: give a listed file");
  }

  async #run<T>(operation: () => Promise<T>): Promise<T> {
    try {
      return await this.#queue.run(operation);
    } catch (cause) {
      if (errnoOf(cause) === "" || cause instanceof OperationalError) throw cause;
      const message = `Cannot use ${this.#path}: ${messageOf(cause)}. Check the disk`;
      throw new OperationalError("internal", message, { cause });
    }
  }
}
