import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import { FailStop } from "../../src/system/storage/fail-stop.ts";
import {
  StorageFailure,
  type Storage,
  type StorageChange,
  type StorageRange,
} from "../../src/system/storage/storage.ts";
import { SerialQueue } from "../../src/system/async/serial-queue.ts";
import { LevelFiles, select } from "./level-files.ts";
import type { SimProcess } from "./process.ts";
import type { Simulation } from "./simulation.ts";

export interface DiskOptions {
  /** Maximum duration of a read or an unsynced write. */
  readonly accessMs: number;
  /** Maximum duration of a synced write. */
  readonly syncMs: number;
  /** Probability that an operation takes 100 times as long. */
  readonly stallProbability: number;
  /** Probability that a write starts a new log file. Real LevelDB starts one every 4 MB. */
  readonly logSwitchProbability?: number;
  /** Set to false to simulate a database that, unlike LevelDB, does not sync recovered data. */
  readonly syncsOnOpen?: boolean;
}

const LOG_SWITCH_PROBABILITY = 0.02;
/** Maximum time to compact the older log file into a table. */
const MAX_COMPACTION_MS = 200;

export const CALM_DISK: DiskOptions = { accessMs: 0.2, syncMs: 2, stallProbability: 0 };

type Kind = "database" | "files";

interface Write {
  readonly kind: Kind;
  readonly changes: readonly StorageChange[];
  readonly sync: boolean;
  readonly process: SimProcess;
}

type Contents = ReadonlyMap<string, Uint8Array>;

/**
 * A LevelDB database on a simulated disk. It outlives processes: pass the same disk to the next
 * incarnation. The durability of a write depends on its state:
 *
 *   in flight   survives a crash or a power loss entirely or not at all
 *   unsynced    survives a process crash; see `LevelFiles` for a power loss
 *   synced      always survives, along with earlier writes to the same log file only
 */
export class SimDisk {
  readonly name: string;
  options: DiskOptions;
  readonly #sim: Simulation;
  readonly #prng: Prng;
  readonly #files = new LevelFiles();
  #submitted: Write[] = [];
  #failure: StorageFailure | undefined;
  /** LevelDB accepts no more writes after a compaction that failed. */
  #compactionFailure: StorageFailure | undefined;
  #openCount = 0;
  #full = false;
  #hasFailed = false;
  #owner: SimProcess | undefined;
  /** Completion time of the last submitted write. Writes complete in order. */
  #writesDoneAtMs = 0;
  readonly #damaged = new Set<string>();

  constructor(sim: Simulation, name: string, options: DiskOptions = CALM_DISK) {
    this.#sim = sim;
    this.name = name;
    this.options = options;
    this.#prng = sim.fork(`disk ${name}`);
  }

  /**
   * Opens the database. Like LevelDB, fails if a live process has it open, or if the disk is full,
   * because opening writes.
   */
  open(process: SimProcess): Storage {
    const failure = this.#failure ?? this.#diskFullError();
    this.#hasFailed ||= failure !== undefined;
    if (failure) throw failure;
    return this.#openAs("database", process);
  }

  /**
   * Opens the disk as plain files, each replaced atomically. This works on a full disk, and a
   * failed write does not affect later ones.
   */
  openFiles(process: SimProcess): Storage {
    return this.#openAs("files", process);
  }

  #openAs(kind: Kind, process: SimProcess): Storage {
    if (this.#owner?.isAlive === true) {
      throw new OperationalError("failedPrecondition", `Database "${this.name}" is in use`);
    }
    this.#files.open(this.options.syncsOnOpen);
    this.#openCount++;
    this.#compactionFailure = undefined;
    this.#owner = process;
    const unsubscribe = process.onState((state) => {
      if (state === "dead") this.#processDied(process);
    });
    return new SimStorage(this, kind, process, () => {
      unsubscribe();
      this.#owner = undefined;
    });
  }

  /** The keys and values that a process opening the disk now would read. */
  get contents(): Contents {
    return this.#files.visible;
  }

  /** True while a write is in flight, the worst moment for a crash. */
  get isWriting(): boolean {
    return this.#submitted.length > 0;
  }

  /** True once any operation has failed. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** The contents that are guaranteed to survive a power loss. */
  get durableContents(): Contents {
    return this.#files.durable;
  }

  /** Durably removes all keys that start with `prefix`. */
  erase(prefix = ""): void {
    this.#files.edit((contents) => {
      for (const key of [...contents.keys()]) if (key.startsWith(prefix)) contents.delete(key);
    });
  }

  /** Simulates a power loss. Kill the owning process first. */
  losePower(): void {
    assert(this.#owner?.isAlive !== true, `Kill ${this.#owner?.name} before its power`);
    this.#sim.note(`disk ${this.name}: ${this.#files.losePower(this.#prng)} unsynced survive`);
  }

  /** Every operation fails until `repair`. */
  fail(message = "I/O error"): void {
    this.#failure = new StorageFailure("unavailable", `Disk ${this.name}: ${message}`);
  }

  /** Writes fail, reads do not, until `repair`. */
  fill(): void {
    this.#full = true;
  }

  repair(): void {
    this.#failure = undefined;
    this.#full = false;
  }

  /** Flips one bit of a value silently. Only the reader's own checksum can detect it. */
  rot(key: string): void {
    const value = Uint8Array.from(this.#valueOf(key));
    const index = this.#prng.below(value.length);
    value[index] = value[index]! ^ (1 << this.#prng.below(8));
    this.#store(key, value);
  }

  /** Truncates a value. */
  tear(key: string): void {
    const value = this.#valueOf(key);
    this.#store(key, value.slice(0, this.#prng.below(value.length)));
  }

  /** Corrupts a value detectably: reading it fails with `dataLoss`. */
  damage(key: string): void {
    this.#valueOf(key);
    this.#damaged.add(key);
  }

  /** Internal: called by SimStorage. */
  read<T>(process: SimProcess, query: (contents: Contents) => T): Promise<T> {
    return this.#perform(process, this.#sim.nowMs + this.#durationMs(this.options.accessMs), () => {
      if (this.#failure !== undefined) {
        this.#hasFailed = true;
        throw this.#failure;
      }
      return query(this.#files.visible);
    });
  }

  /** Internal: called by SimStorage. */
  write(write: Write): Promise<void> {
    const { changes, sync, process } = write;
    const durationMs = this.#durationMs(sync ? this.options.syncMs : this.options.accessMs);
    this.#writesDoneAtMs = Math.max(this.#writesDoneAtMs, this.#sim.nowMs) + durationMs;
    this.#submitted.push(write);
    this.#sim.trace.text(`disk ${this.name} ${changes.length} ${String(sync)}`);
    // The write completes even if the process is paused, but not if it is dead.
    const { promise, resolve, reject } = deferred();
    this.#sim.schedule(this.#writesDoneAtMs - this.#sim.nowMs, () => {
      if (!this.#submitted.includes(write)) return; // Already handled by #processDied.
      this.#submitted.shift();
      const failure = this.#compactionFailure ?? this.#failure ?? this.#diskFullError();
      this.#hasFailed ||= failure !== undefined;
      if (failure === undefined) this.#applyWrite(write);
      else if (failure !== this.#compactionFailure) this.#fail(write);
      process.post(() => (failure === undefined ? resolve() : reject(failure)));
    });
    return promise;
  }

  damagedKeys(): ReadonlySet<string> {
    return this.#damaged;
  }

  /** A failed write may still reach the disk, in full or in part. */
  #fail({ changes, kind }: Write): void {
    const isWhole = this.#prng.chance(0.5);
    if (kind === "database") this.#files.appendFailed(changes, isWhole);
    else if (isWhole) this.#files.append(changes, false);
  }

  #applyWrite({ changes, sync, process }: Write): void {
    if (changes.length === 0) return; // The Node.js binding skips empty batches.
    const { logSwitchProbability = LOG_SWITCH_PROBABILITY } = this.options;
    const switches = this.#prng.chance(logSwitchProbability);
    if (switches && this.#files.canSwitchLog) this.#switchLog(process);
    this.#files.append(changes, sync);
    for (const { key } of changes) this.#damaged.delete(key);
  }

  /** LevelDB writes the older log to a table in the background, while it accepts more writes. */
  #switchLog(process: SimProcess): void {
    this.#files.switchLog();
    const opening = this.#openCount;
    this.#sim.schedule(this.#prng.unit() * MAX_COMPACTION_MS, () => {
      if (opening !== this.#openCount || !process.isAlive || !this.#files.hasOlderLog) return;
      this.#compactionFailure = this.#failure ?? this.#diskFullError();
      if (!this.#compactionFailure) this.#files.compactOldest();
    });
  }

  /** Applies a random prefix of the dead process's in-flight writes, without syncing them. */
  #processDied(process: SimProcess): void {
    const own = this.#submitted.filter((write) => write.process === process);
    this.#submitted = this.#submitted.filter((write) => write.process !== process);
    const done = this.#prng.below(own.length + 1);
    if (this.#failure !== undefined || this.#full) return;
    for (const write of own.slice(0, done)) this.#applyWrite({ ...write, sync: false });
  }

  #perform<T>(process: SimProcess, atMs: number, work: () => T): Promise<T> {
    return new Promise((resolve) => {
      this.#sim.schedule(atMs - this.#sim.nowMs, () => process.post(() => resolve(attempt(work))));
    });
  }

  #durationMs(maxMs: number): number {
    const stalls = this.#prng.chance(this.options.stallProbability);
    return maxMs * this.#prng.unit() * (stalls ? 100 : 1);
  }

  #diskFullError(): StorageFailure | undefined {
    if (!this.#full) return undefined;
    return new StorageFailure("unavailable", `Disk ${this.name}: no space left`);
  }

  #valueOf(key: string): Uint8Array {
    const value = this.#files.visible.get(key);
    assert(
      value !== undefined && value.length > 0,
      `Disk ${this.name}: nothing to damage at ${key}`,
    );
    return value;
  }

  #store(key: string, value: Uint8Array): void {
    this.#files.edit((contents) => contents.set(key, value));
  }
}

/** A disk opened by one process. */
class SimStorage implements Storage {
  readonly #disk: SimDisk;
  readonly #kind: Kind;
  readonly #process: SimProcess;
  readonly #release: () => void;
  /** Serializes writes, like `openLevelStorage`. */
  readonly #writes = new SerialQueue();
  readonly #failStop = new FailStop();
  #closed = false;

  constructor(disk: SimDisk, kind: Kind, process: SimProcess, release: () => void) {
    this.#disk = disk;
    this.#kind = kind;
    this.#process = process;
    this.#release = release;
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    this.#checkOpen();
    return this.#disk.read(this.#process, (contents) => {
      this.#checkDamage(key);
      const value = contents.get(key);
      return value === undefined ? undefined : Uint8Array.from(value);
    });
  }

  async batch(
    changes: readonly StorageChange[],
    options: { readonly sync: boolean },
  ): Promise<void> {
    this.#checkOpen();
    const write = {
      changes: changes.map(copyOf),
      sync: options.sync,
      kind: this.#kind,
      process: this.#process,
    };
    const work = (): Promise<void> => this.#disk.write(write);
    await this.#writes.run(() => (this.#kind === "files" ? work() : this.#failStop.write(work)));
  }

  async *range(range: StorageRange): AsyncIterable<readonly [string, Uint8Array]> {
    this.#checkOpen();
    // Reads from a snapshot, like a LevelDB iterator.
    const found = await this.#disk.read(this.#process, (contents) => select(contents, range));
    for (const [key, value] of found) {
      this.#checkDamage(key);
      yield [key, Uint8Array.from(value)];
    }
  }

  /** The simulated disk exposes no overwritten data, so there is nothing to purge. */
  async purge(): Promise<void> {
    this.#checkOpen();
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#writes.idle();
    this.#release();
  }

  #checkOpen(): void {
    if (this.#closed) throw new OperationalError("unavailable", `${this.#disk.name} is closed`);
  }

  #checkDamage(key: string): void {
    if (!this.#disk.damagedKeys().has(key)) return;
    throw new OperationalError("dataLoss", `Disk ${this.#disk.name}: checksum mismatch at ${key}`);
  }
}

/** The caller may reuse its buffer as soon as the call returns. */
function copyOf(change: StorageChange): StorageChange {
  return change.type === "put" ? { ...change, value: Uint8Array.from(change.value) } : change;
}

/** Turns an exception from `work` into a rejection. */
async function attempt<T>(work: () => T): Promise<T> {
  return work();
}

interface Deferred {
  readonly promise: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

function deferred(): Deferred {
  let settle: Pick<Deferred, "resolve" | "reject"> | undefined;
  const promise = new Promise<void>((resolve, reject) => {
    settle = { resolve, reject };
  });
  return { promise, ...settle! };
}
