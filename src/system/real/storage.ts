import { dirname, join } from "node:path";
import { Level } from "level";
import { OperationalError, errnoOf, messageOf } from "../../base/errors.ts";
import { FailStop } from "../storage/fail-stop.ts";
import {
  StorageFailure,
  type Storage,
  type StorageChange,
  type StorageRange,
} from "../storage/storage.ts";
import { SerialQueue } from "../async/serial-queue.ts";
import { exists, syncDirectory } from "./files.ts";
import { DamagedFiles, checkLevelFiles, type TornTail } from "./leveldb/level-check.ts";

export interface OpenOptions {
  /** Creates the database if it is missing. False once the node has been initialized. */
  readonly create: boolean;
  /**
   * If set, all checksums are verified before opening, and this is called for each torn log tail. A
   * missing database then counts as corrupt unless `create` is set. No other process may have it
   * open. Every batch is then synced, because the check allows only the last one to be torn.
   */
  readonly onTorn?: (tail: TornTail) => void;
  /** Advice appended to corruption errors: a sentence without a final period. */
  readonly remedy?: string;
  /** Disables compression, for example for encrypted values. */
  readonly incompressible?: boolean;
}

/** Bounds of the entire key space. */
const [FIRST_KEY, LAST_KEY] = ["\u0000", "\u{10ffff}"];

const DEFAULT_REMEDY =
  "Restore it from a backup, or remove this node's state directory and join again";

/**
 * Opens and locks a LevelDB database. Throws `notFound` if it is missing and `create` is false,
 * `failedPrecondition` if another process has it open, `dataLoss` if it is corrupt, and
 * `permissionDenied` if the directory is not writable.
 */
export async function openLevelStorage(
  directory: string,
  { create, onTorn, remedy = DEFAULT_REMEDY, incompressible = false }: OpenOptions,
): Promise<Storage> {
  if (onTorn) await check(directory, create, onTorn, remedy);
  const level = new Level<string, Uint8Array>(directory, {
    keyEncoding: "utf8",
    valueEncoding: "view",
    createIfMissing: create,
    compression: !incompressible,
  });
  try {
    await level.open();
    // LevelDB makes its files durable, but not the entry of a new directory in its parent.
    if (create) await syncDirectory(dirname(directory));
  } catch (error) {
    throw describeFailure("open", error, directory, remedy);
  }
  const failOn =
    (operation: Operation) =>
    (error: unknown): never => {
      throw describeFailure(operation, error, directory, remedy);
    };
  // Concurrent writes would run on several threads and could be reordered.
  const writes = new SerialQueue();
  const failStop = new FailStop();
  const commit = (changes: readonly StorageChange[], sync: boolean): Promise<void> =>
    write(level, changes, sync || onTorn !== undefined).catch(failOn("write"));
  const batch: Storage["batch"] = (changes, { sync }) => {
    const copied = [...changes];
    return writes.run(() => failStop.write(() => commit(copied, sync)));
  };
  const compact = (): Promise<void> =>
    compactable(level).compactRange(FIRST_KEY, LAST_KEY).catch(failOn("write"));
  return {
    get: async (key) => {
      const value = await level.get(key).catch(failOn("read"));
      return value && bytesOf(value);
    },
    batch,
    range: (range) => scan(level, range, failOn("read")),
    purge: async () => {
      await compact();
      // Flushing the newest log also writes deleted values to a table, and LevelDB does not compact
      // the lowest level. Force a merge by adding a newer table that spans all keys.
      const range = [FIRST_KEY, LAST_KEY].map((key) => ({ type: "del", key }) as const);
      await batch(range, { sync: false });
      await compact();
    },
    close: async () => {
      await writes.idle();
      await level.close();
    },
  };
}

/** Uses a chained batch, which is twice as fast as an array batch. */
async function write(
  level: Level<string, Uint8Array>,
  changes: readonly StorageChange[],
  sync: boolean,
): Promise<void> {
  const batch = level.batch();
  for (const change of changes) {
    if (change.type === "put") batch.put(change.key, change.value);
    else batch.del(change.key);
  }
  // The generic Level types omit the `sync` option.
  await batch.write({ sync } as object);
}

interface Compactable {
  compactRange(start: string, end: string): Promise<void>;
}

function compactable(level: Level<string, Uint8Array>): Compactable {
  // On Node.js, Level is ClassicLevel. Its type omits methods that browsers do not support.
  return level as unknown as Compactable;
}

async function* scan(
  level: Level<string, Uint8Array>,
  range: StorageRange,
  fail: (error: unknown) => never,
): AsyncGenerator<readonly [string, Uint8Array]> {
  try {
    for await (const [key, value] of level.iterator(range)) yield [key, bytesOf(value)];
  } catch (error) {
    fail(error);
  }
}

async function check(
  directory: string,
  create: boolean,
  onTorn: (tail: TornTail) => void,
  remedy: string,
): Promise<void> {
  try {
    if (create && !(await exists(join(directory, "CURRENT")))) return; // A new database.
    for (const tail of await checkLevelFiles(directory)) onTorn(tail);
  } catch (error) {
    if (!(error instanceof DamagedFiles)) throw describeFailure("read", error, directory, remedy);
    throw damagedDatabase(directory, error, remedy);
  }
}

function damagedDatabase(directory: string, cause: unknown, remedy: string): OperationalError {
  return new OperationalError(
    "dataLoss",
    `The database ${directory} is damaged: ${messageOf(cause)}. ${remedy}`,
    { cause },
  );
}

/**
 * Converts LevelDB's Buffers, because `Buffer.slice` shares memory while `Uint8Array.slice` copies.
 */
function bytesOf(value: Uint8Array): Uint8Array {
  return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
}

type Operation = "open" | "read" | "write";

/** Translates a LevelDB error into an actionable message. */
function describeFailure(
  operation: Operation,
  error: unknown,
  directory: string,
  remedy: string,
): OperationalError {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const reason = messageOf(cause);
  const code = errnoOf(cause);
  const failure = (kind: OperationalError["code"], text: string): OperationalError =>
    new OperationalError(kind, text, { cause: error });
  if (code === "LEVEL_LOCKED") {
    return failure("failedPrecondition", `The database ${directory} is in use by another process`);
  }
  if (code === "LEVEL_DATABASE_NOT_OPEN" || code === "LEVEL_ITERATOR_NOT_OPEN") {
    return failure("unavailable", `The database ${directory} is closed`);
  }
  if (reason.includes("does not exist")) {
    return failure("notFound", `There is no database in ${directory}`);
  }
  if (code === "LEVEL_CORRUPTION" || (operation === "open" && reason.includes("No such file"))) {
    return damagedDatabase(directory, cause, remedy);
  }
  return diskFailure(operation, reason, directory, error);
}

function diskFailure(
  operation: Operation,
  reason: string,
  directory: string,
  cause: unknown,
): StorageFailure {
  if (/permission denied|read-only file system/i.test(reason)) {
    const text = `The directory ${directory} cannot be written: ${reason}. Make it writable and start again`;
    return new StorageFailure("permissionDenied", text, { cause });
  }
  const isFull = /no space left|file too large|quota exceeded/i.test(reason);
  const remedy = isFull
    ? ". Free some space: the node then resumes, and nothing that was acknowledged is lost"
    : ". Check the disk, then start again";
  const text = `Cannot ${operation} the database ${directory}: ${reason}${remedy}`;
  return new StorageFailure("unavailable", text, { cause });
}
