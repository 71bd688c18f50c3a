import { createHash, randomUUID } from "node:crypto";
import { setMaxListeners } from "node:events";
import { open, readdir, rename, rm, stat, statfs, type FileHandle } from "node:fs/promises";
import { dirname, join } from "node:path";
import { OperationalError, errnoOf, messageOf, errorCodeOf } from "../../base/errors.ts";
import { isDigest } from "../../model/images/reference.ts";
import { Semaphore } from "../async/semaphore.ts";
import type { BlobFiles, BlobWriter } from "../storage/blob-files.ts";
import { makeDirectories, syncDirectory } from "./files.ts";

const MIB = 1 << 20;
const CHUNK_BYTES = 256 << 10;
/** A sync of the Raft log may wait for other dirty pages of its file system. This bounds them. */
const SYNC_BYTES = 4 * MIB;
/** Space that blobs leave for the Raft log and the engine: a tenth of the disk, within these bounds. */
const RESERVE = { minBytes: 64 * MIB, maxBytes: 2048 * MIB };
/** Node.js has four threads for file operations, and the Raft log must always find a free one. */
const MAX_OPERATIONS = 2;
const PARTIAL_PREFIX = "partial-";
const ALGORITHM = "sha256:";

type RunOperation = <T>(operation: () => Promise<T>) => Promise<T>;

/** Blobs as files in one directory, which is created by the first write. */
export class BlobDirectory implements BlobFiles {
  readonly #path: string;
  readonly #operations = new Semaphore(MAX_OPERATIONS);
  readonly #unlimited = new AbortController().signal;
  /** Files that are being written. Other partial files were left by a crash. */
  readonly #writing = new Set<string>();
  #wasFull = false;

  constructor(path: string) {
    this.#path = path;
    setMaxListeners(0, this.#unlimited); // One listener per waiting operation is not a leak.
  }

  list(): Promise<readonly string[]> {
    return this.#run(async () => {
      const names = (await readdir(this.#path).catch(ignoreMissing)) ?? [];
      for (const name of names) {
        if (name.startsWith(PARTIAL_PREFIX) && !this.#writing.has(name))
          await rm(join(this.#path, name), { force: true });
      }
      return names.map((name) => ALGORITHM + name).filter(isDigest);
    });
  }

  sizeOf(digest: string): Promise<number | undefined> {
    return this.#run(async () => (await stat(this.#pathOf(digest)).catch(ignoreMissing))?.size);
  }

  async *read(digest: string, offset: number): AsyncGenerator<Uint8Array> {
    const file = await this.#run(() => open(this.#pathOf(digest)).catch(ignoreMissing));
    if (!file) throw new OperationalError("notFound", `blob ${digest} not found`);
    try {
      const hash = offset === 0 ? createHash("sha256") : undefined;
      const { size } = await this.#run(() => file.stat());
      for (let position = offset, isLast = false; !isLast; position += CHUNK_BYTES) {
        const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(CHUNK_BYTES, size - position)));
        const { bytesRead } = await this.#run(() => file.read(buffer, 0, buffer.length, position));
        const chunk = buffer.subarray(0, bytesRead);
        hash?.update(chunk);
        isLast = position + CHUNK_BYTES >= size;
        if (isLast && hash && ALGORITHM + hash.digest("hex") !== digest) {
          await this.remove(digest);
          throw new OperationalError("dataLoss", `blob ${digest} was damaged and is now deleted`);
        }
        if (chunk.length > 0) yield chunk;
      }
    } finally {
      await file.close();
    }
  }

  async isShortOfSpace(): Promise<boolean> {
    await this.#run(() => checkSpace(this.#path, 2)).catch(() => undefined); // Sets `#wasFull`.
    const wasFull = this.#wasFull;
    this.#wasFull = false;
    return wasFull;
  }

  canSpare(bytes: number): Promise<boolean> {
    return this.#run(async () => {
      const { free, reserve } = await spaceOf(this.#path).catch(() => spaceOf(dirname(this.#path)));
      return free - bytes >= 2 * reserve;
    });
  }

  async create(): Promise<BlobWriter> {
    const name = PARTIAL_PREFIX + randomUUID();
    const path = join(this.#path, name);
    this.#writing.add(name);
    const onEnd = (): void => void this.#writing.delete(name);
    try {
      const file = await this.#run(async () => {
        await makeDirectories(this.#path, 0o700);
        await checkSpace(this.#path);
        return open(path, "wx", 0o600);
      });
      return new FileWriter({ file, path, run: (operation) => this.#run(operation), onEnd });
    } catch (error) {
      onEnd();
      throw error;
    }
  }

  remove(digest: string): Promise<void> {
    return this.#run(() => rm(this.#pathOf(digest), { force: true }));
  }

  #pathOf(digest: string): string {
    if (!isDigest(digest))
      throw new OperationalError("invalidArgument", "digest: use sha256: and 64 hex digits");
    return join(this.#path, digest.slice(ALGORITHM.length));
  }

  async #run<T>(operation: () => Promise<T>): Promise<T> {
    try {
      return await this.#operations.run(this.#unlimited, operation);
    } catch (cause) {
      const isFull = ["ENOSPC", "EDQUOT"].includes(errnoOf(cause));
      this.#wasFull ||= isFull || errorCodeOf(cause) === "resourceExhausted";
      if (errnoOf(cause) === "" || cause instanceof OperationalError) throw cause;
      const code = isFull ? "resourceExhausted" : "internal";
      const message = `Cannot use ${this.#path}: ${messageOf(cause)}. Check the disk`;
      throw new OperationalError(code, message, { cause });
    }
  }
}

interface PartialFile {
  readonly file: FileHandle;
  readonly path: string;
  readonly run: RunOperation;
  readonly onEnd: () => void;
}

class FileWriter implements BlobWriter {
  readonly #partial: PartialFile;
  readonly #hash = createHash("sha256");
  #unsyncedBytes = 0;

  constructor(partial: PartialFile) {
    this.#partial = partial;
  }

  write(chunk: Uint8Array): Promise<void> {
    const { file, path, run } = this.#partial;
    this.#hash.update(chunk);
    this.#unsyncedBytes += chunk.length;
    return run(async () => {
      await file.appendFile(chunk);
      if (this.#unsyncedBytes < SYNC_BYTES) return;
      this.#unsyncedBytes = 0;
      await file.datasync();
      await checkSpace(dirname(path));
    });
  }

  async commit(digest: string): Promise<void> {
    const { file, path, run } = this.#partial;
    const hex = this.#hash.digest("hex");
    if (ALGORITHM + hex !== digest) {
      const message = `digest: the data has ${ALGORITHM}${hex}, which is not the stated digest`;
      throw new OperationalError("invalidArgument", message);
    }
    await run(async () => {
      await file.datasync();
      await rename(path, join(dirname(path), hex));
      await syncDirectory(dirname(path));
      await syncDirectory(dirname(dirname(path))); // The directory itself may be new.
    });
  }

  async discard(): Promise<void> {
    const { file, path, run, onEnd } = this.#partial;
    // The next `list` removes the file if this fails.
    await run(() => file.close().finally(() => rm(path, { force: true }))).catch(() => undefined);
    onEnd();
  }
}

export async function spaceOf(directory: string): Promise<{ free: number; reserve: number }> {
  const { bavail, blocks, bsize } = await statfs(directory);
  const reserve = Math.min(Math.max((blocks * bsize) / 10, RESERVE.minBytes), RESERVE.maxBytes);
  return { free: bavail * bsize, reserve };
}

async function checkSpace(directory: string, reserveCount = 1): Promise<void> {
  const { free, reserve } = await spaceOf(directory);
  if (free >= reserveCount * reserve) return;
  throw new OperationalError(
    "resourceExhausted",
    `The disk of ${directory} is full: images must leave ${Math.round(reserve / MIB)} MiB free. ` +
      'Free some space, or remove images with "skein image rm"',
  );
}

export function ignoreMissing(error: unknown): undefined {
  if (errnoOf(error) !== "ENOENT") throw error;
  return undefined;
}
