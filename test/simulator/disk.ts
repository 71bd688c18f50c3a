import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import {
  StorageFailure,
  type Storage,
  type StorageChange,
} from "../../src/system/storage/storage.ts";
import { LevelFiles } from "./level-files.ts";
import type { SimProcess } from "./process.ts";
import type { Simulation } from "./simulation.ts";
import { Stall } from "./stall.ts";
import { SimStorage, type Kind } from "./storage.ts";
import { chance } from "../support/random.ts";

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
 *   in flight   survives a crash entirely or not at all; a power loss can tear it
 *   unsynced    survives a process crash; see `LevelFiles` for a power loss
 *   synced      always survives, along with earlier writes to the same log file only
 */
export class SimDisk {
  readonly name: string;
  options: DiskOptions;
  /** While it is on, no write completes. Reads come from the cache. */
  readonly stall = new Stall();
  readonly #sim: Simulation;
  readonly #prng: Prng;
  readonly #sectorPrng: Prng;
  readonly #files = new LevelFiles();
  #submitted: Write[] = [];
  #failure: StorageFailure | undefined;
  /** LevelDB accepts no more writes after a compaction that failed. */
  #compactionFailure: StorageFailure | undefined;
  #openCount = 0;
  #writeError: string | undefined;
  #hasFailed = false;
  #owner: SimProcess | undefined;
  /** Completion time of the last submitted write. Writes complete in order. */
  #writesDoneAtMs = 0;
  #answerDelayMs = 0;
  /** Time of the last answer to a read or write. */
  #busyUntilMs = 0;
  readonly #damaged = new Set<string>();

  constructor(sim: Simulation, name: string, options: DiskOptions = CALM_DISK) {
    this.#sim = sim;
    this.name = name;
    this.options = options;
    this.#prng = sim.fork(`disk ${name}`);
    this.#sectorPrng = sim.fork(`sectors ${name}`);
  }

  /**
   * Opens the database. Like LevelDB, fails if a live process has it open, or if the disk is full,
   * because opening writes.
   */
  open(process: SimProcess): Storage {
    const failure = this.writeFailure;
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

  /** True while any read or write is unanswered. */
  get isBusy(): boolean {
    return this.isWriting || this.#sim.nowMs <= this.#busyUntilMs;
  }

  /** True once any operation has failed. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** The error that a write would get now. */
  get writeFailure(): StorageFailure | undefined {
    return this.#failure ?? this.#diskFullError();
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

  /** Durably adds or replaces these keys, like a rename of their files. */
  put(entries: Contents): void {
    this.#files.edit((contents) => {
      for (const [key, value] of entries) contents.set(key, value);
    });
  }

  /** Simulates a power loss. Kill the owning process first. */
  losePower(): void {
    assert(this.#owner?.isAlive !== true, `Kill ${this.#owner?.name} before its power`);
    const survivors = this.#files.losePower(this.#prng, this.#sectorPrng, ({ spansBlocks }) =>
      this.#sim.note(`torn write: ${spansBlocks ? "several blocks" : "one block"}`),
    );
    this.#sim.note(`disk ${this.name}: ${survivors} unsynced survive`);
  }

  /** Writes that are submitted within the next `ms` start only after that time. */
  hang(ms: number): void {
    this.#writesDoneAtMs = Math.max(this.#writesDoneAtMs, this.#sim.nowMs + ms);
  }

  /** The next write takes effect on time, but its caller is notified `ms` later. */
  delayNextAnswer(ms: number): void {
    this.#answerDelayMs = ms;
  }

  /** Every operation fails until `repair`. */
  fail(message = "I/O error"): void {
    this.#failure = new StorageFailure("unavailable", `Disk ${this.name}: ${message}`);
  }

  /** Writes fail, reads do not, until `repair`. */
  fill(reason = "no space left"): void {
    this.#writeError = reason;
  }

  repair(): void {
    this.#failure = undefined;
    this.#writeError = undefined;
    this.stall.set(false);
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
    if (!process.step("a write")) return deferred().promise;
    const durationMs = this.#durationMs(sync ? this.options.syncMs : this.options.accessMs);
    this.#writesDoneAtMs = Math.max(this.#writesDoneAtMs, this.#sim.nowMs) + durationMs;
    this.#submitted.push(write);
    this.#sim.trace.text(`disk ${this.name} ${changes.length} ${String(sync)}`);
    // The write completes even if the process is paused, but not if it is dead.
    const { promise, resolve, reject } = deferred();
    const complete = (): void => {
      if (this.stall.defers(complete)) return;
      if (!this.#submitted.includes(write)) return; // Already handled by #processDied.
      this.#submitted.shift();
      const failure = this.#compactionFailure ?? this.writeFailure;
      this.#hasFailed ||= failure !== undefined;
      if (failure === undefined) this.#applyWrite(write);
      else if (failure !== this.#compactionFailure) this.#fail(write);
      this.#answer(() => process.post(() => (failure === undefined ? resolve() : reject(failure))));
    };
    this.#sim.schedule(this.#writesDoneAtMs - this.#sim.nowMs, complete);
    return promise;
  }

  #answer(notify: () => void): void {
    const delayMs = this.#answerDelayMs;
    this.#answerDelayMs = 0;
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#sim.nowMs + delayMs);
    if (delayMs > 0) this.#sim.schedule(delayMs, notify);
    else notify();
  }

  damagedKeys(): ReadonlySet<string> {
    return this.#damaged;
  }

  /** A failed write may still reach the disk, in full or in part. */
  #fail({ changes, kind }: Write): void {
    const isWhole = chance(this.#prng, 0.5);
    if (kind === "database") this.#files.appendFailed(changes, isWhole);
    else if (isWhole) this.#files.append(changes, false);
  }

  #applyWrite({ changes, sync, process }: Write): void {
    if (changes.length === 0) return; // The Node.js binding skips empty batches.
    const { logSwitchProbability = LOG_SWITCH_PROBABILITY } = this.options;
    const switches = chance(this.#prng, logSwitchProbability);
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
      this.#compactionFailure = this.writeFailure;
      if (this.#compactionFailure) this.#hasFailed = true;
      else this.#files.compactOldest();
    });
  }

  /** Applies a random prefix of the dead process's in-flight writes, without syncing them. */
  #processDied(process: SimProcess): void {
    const own = this.#submitted.filter((write) => write.process === process);
    this.#submitted = this.#submitted.filter((write) => write.process !== process);
    const done = this.#prng.below(own.length + 1);
    if (this.#failure !== undefined || this.#writeError !== undefined) return;
    for (const write of own.slice(0, done)) this.#applyWrite({ ...write, sync: false });
  }

  #perform<T>(process: SimProcess, atMs: number, work: () => T): Promise<T> {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, atMs);
    return new Promise((resolve) => {
      this.#sim.schedule(atMs - this.#sim.nowMs, () => process.post(() => resolve(attempt(work))));
    });
  }

  #durationMs(maxMs: number): number {
    const stalls = chance(this.#prng, this.options.stallProbability);
    return maxMs * this.#prng.unit() * (stalls ? 100 : 1);
  }

  #diskFullError(): StorageFailure | undefined {
    if (this.#writeError === undefined) return undefined;
    return new StorageFailure("unavailable", `Disk ${this.name}: ${this.#writeError}`);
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
