import { assert, must } from "../../src/base/assert.ts";
import type { Prng } from "../../src/base/prng.ts";
import { RAFT_LOG, TASK_JOURNAL, type DataKeys } from "../../src/node/state/data-keys.ts";
import { openEncrypted, type EncryptedStore } from "../../src/node/state/encrypted-store.ts";
import { KeyVault } from "../../src/node/state/key-vault.ts";
import type { Entry } from "../../src/raft/core/messages.ts";
import type { Write } from "../../src/raft/core/ready.ts";
import { LogStore } from "../../src/raft/disk/log-store.ts";
import type { EncryptedStorage } from "../../src/system/storage/encrypted-storage.ts";
import { StorageFailure, type Storage } from "../../src/system/storage/storage.ts";
import { SerialQueue } from "../../src/system/async/serial-queue.ts";
import { SimDisk } from "../simulator/disk.ts";
import { keyFiles } from "../simulator/key-files.ts";
import type { SimProcess } from "../simulator/process.ts";
import { Simulation } from "../simulator/simulation.ts";
import type { SimRun } from "./run.ts";
import {
  entryAt,
  lastIndexOf,
  stageAndDiscard,
  TASK_TEXT,
  taskAt,
  TERM,
} from "./key-renewal-records.ts";
import { between, chance } from "../support/random.ts";

const STEPS = 150;
const MAX_STEP_MS = 6;
const WRITE_WAIT_MS = 20;
const FAULTS = ["kill", "power", "powerWhileWriting", "diskFills", "diskFails"] as const;
const OPENING_FAULT = "powerWhileOpening";
/** Approximate time to open the stores when many records need encrypting. */
const OPENING_MS = 20;
/** Maximum delay between a disk failure and the daemon's exit. */
const MAX_EXIT_DELAY_MS = 50;
/** Sorts after the log's keys, so these records are re-encrypted last. */
const NOTE = "x/";
/** Number of unencrypted tasks left by an older release. */
const OLD_TASKS = 60;

/** The current manager process, with its open log and journal. */
interface ManagerProcess {
  readonly process: SimProcess;
  readonly vault: KeyVault;
  readonly keys: DataKeys;
  readonly storage: EncryptedStorage;
  readonly store: LogStore;
  readonly journal: EncryptedStore;
  /** `LogStore` takes one write at a time. */
  readonly writes: SerialQueue;
  readonly locks: SerialQueue;
  nextIndex: number;
}

/**
 * Rotates the data keys and the unlock key of one manager's log and journal under kills, power
 * losses and full disks. The journal starts unencrypted, as an older release left it. After each
 * restart, all records must be readable, no acknowledged entry may be missing, and the disk must
 * hold no plaintext.
 */
export class KeyRenewalSim {
  readonly #sim: Simulation;
  readonly #raft: SimDisk;
  readonly #files: SimDisk;
  readonly #tasks: SimDisk;
  /** Tasks of the older release that were not removed. */
  readonly #remainingOldTasks = new Set<string>();
  /** True while the journal's disk contains plaintext from the older release. */
  #hasPlaintext = true;
  #manager: ManagerProcess | undefined;
  #acknowledged = 0;
  /** The last confirmed unlock key, plus those whose write had an unknown outcome. */
  #unlockKeys: (Uint8Array | undefined)[] = [undefined];
  #starts = 0;

  constructor(seed: number) {
    this.#sim = new Simulation(seed);
    this.#raft = new SimDisk(this.#sim, "raft");
    this.#files = new SimDisk(this.#sim, "files");
    this.#tasks = new SimDisk(this.#sim, "tasks");
    this.#raft.options = { ...this.#raft.options, logSwitchProbability: 0.1 };
  }

  async run(run: SimRun): Promise<void> {
    run.kinds = [...FAULTS, OPENING_FAULT];
    await this.#writeOldJournal();
    for (let step = run.nextStep(); step !== undefined && step <= STEPS; step = run.nextStep()) {
      const prng = this.#sim.fork(`step ${step}`);
      while (!this.#manager && chance(prng, 0.4) && run.allows(step, OPENING_FAULT)) {
        run.happened(step, this.#sim.nowMs, OPENING_FAULT);
        run.count(OPENING_FAULT);
        await this.#crashWhileOpening(prng);
      }
      if (!this.#manager) await this.#start(run);
      if (this.#manager) this.#work(this.#manager, prng, run);
      await this.#sim.advance(prng.unit() * MAX_STEP_MS);
      const kind = prng.pick(FAULTS);
      if (chance(prng, 0.15) && run.allows(step, kind)) {
        run.happened(step, this.#sim.nowMs, kind);
        run.count(kind);
        await this.#injectFault(kind);
      } else if (chance(prng, 0.3)) this.#repair();
    }
    this.#repair();
    this.#stop();
    await this.#start(run);
    const manager = must(this.#manager, "the log opens on a disk that works");
    for (const { storage, keys } of [manager, manager.journal]) {
      await this.#sim.finish(storage.rotate());
      assert(!keys.hasOlder, "an old key was not deleted");
    }
    this.#losePower();
    await this.#start(run);
    assert(this.#manager, "the log opens after the last loss of power");
    run.count("entries", this.#acknowledged);
    run.fingerprint = this.#sim.trace.fingerprint;
  }

  #work(manager: ManagerProcess, prng: Prng, run: SimRun): void {
    const action = prng.pick([
      "append",
      "append",
      "append",
      "commit",
      "note",
      "discard",
      "snapshot",
      "task",
      "renew",
      "lock",
    ] as const);
    run.count(action);
    switch (action) {
      case "append":
        this.#supervise(manager, this.#append(manager, between(prng, 1, 4)));
        break;
      case "commit":
        this.#supervise(
          manager,
          manager.writes.run(() => this.#write(manager, [])),
        );
        break;
      case "note": {
        const key = `${NOTE}${prng.below(20)}`;
        const value = new TextEncoder().encode(key);
        const batch = manager.storage.batch([{ type: "put", key, value }], { sync: false });
        this.#supervise(manager, batch);
        break;
      }
      case "task":
        this.#supervise(manager, this.#changeTask(manager, prng));
        break;
      case "discard":
        this.#supervise(
          manager,
          manager.writes.run(() => stageAndDiscard(manager.store, prng)),
        );
        break;
      case "snapshot":
        this.#supervise(
          manager,
          manager.writes.run(() => this.#snapshot(manager)),
        );
        break;
      case "renew":
        this.#supervise(manager, manager.storage.rotate());
        this.#supervise(manager, manager.journal.storage.rotate());
        break;
      case "lock":
        this.#supervise(
          manager,
          manager.locks.run(() => this.#lock(manager, prng)),
        );
    }
  }

  /** Writes or deletes a task record, as an agent does. */
  #changeTask({ journal }: ManagerProcess, prng: Prng): Promise<void> {
    const key = `task/${prng.below(2 * OLD_TASKS)}`;
    const isRemoved = chance(prng, 0.5);
    if (isRemoved) this.#remainingOldTasks.delete(key);
    return journal.storage.batch([isRemoved ? { type: "del", key } : taskAt(key)], { sync: false });
  }

  async #append(manager: ManagerProcess, count: number): Promise<void> {
    const first = manager.nextIndex;
    manager.nextIndex += count;
    const entries = Array.from({ length: count }, (_, at) => entryAt(first + at));
    await manager.writes.run(() => this.#write(manager, entries));
    this.#acknowledged = Math.max(this.#acknowledged, first + count - 1);
  }

  async #write({ store }: ManagerProcess, entries: readonly Entry[]): Promise<void> {
    const hardState = { term: TERM, vote: 7n, commitIndex: this.#acknowledged };
    const last = entries.at(-1) ?? entryAt(Math.max(1, this.#acknowledged));
    const write: Write = {
      hardState,
      entries,
      snapshot: undefined,
      mustSync: entries.length > 0,
      promises: [],
      ownVotes: [],
      term: TERM,
      last,
    };
    await store.write([write]);
  }

  async #snapshot({ store }: ManagerProcess): Promise<void> {
    const index = this.#acknowledged;
    if (index === 0) return;
    const data = new TextEncoder().encode(`state at ${index}`);
    const snapshot = { index, term: TERM, conf: { voters: [7n] }, data };
    await store.saveSnapshot(snapshot, { index: Math.max(1, index - 5), term: TERM });
  }

  /** Mirrors `StateDirectory.setUnlockKey`. */
  async #lock({ vault, keys, journal }: ManagerProcess, prng: Prng): Promise<void> {
    const unlockKey = chance(prng, 0.3) ? undefined : this.#randomBytes(32);
    if (vault.isLockedBy(undefined)) {
      await vault.create();
      await keys.rewrite();
      await journal.keys.rewrite();
    }
    this.#unlockKeys.push(unlockKey);
    await vault.lockWith(unlockKey);
    this.#unlockKeys = [unlockKey];
  }

  /** Stops the process if `work` hits a disk failure. Any other error fails the run. */
  #supervise(manager: ManagerProcess, work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      if (!(error instanceof StorageFailure)) this.#sim.fail(error);
      else {
        this.#sim.schedule(this.#sim.prng.unit() * MAX_EXIT_DELAY_MS, () => {
          if (this.#manager === manager) this.#stop();
        });
      }
    });
  }

  async #injectFault(kind: (typeof FAULTS)[number]): Promise<void> {
    if (kind === "diskFills") for (const disk of this.#disks) disk.fill();
    else if (kind === "diskFails") for (const disk of this.#disks) disk.fail();
    else if (kind === "kill") this.#stop();
    else {
      const endMs = this.#sim.nowMs + WRITE_WAIT_MS;
      const isWriting = (): boolean => this.#disks.some((disk) => disk.isWriting);
      if (kind === "powerWhileWriting") {
        await this.#sim.runUntil(() => isWriting() || this.#sim.nowMs >= endMs - 1, WRITE_WAIT_MS);
      }
      this.#losePower();
    }
  }

  get #disks(): readonly SimDisk[] {
    return [this.#raft, this.#files, this.#tasks];
  }

  #repair(): void {
    for (const disk of this.#disks) disk.repair();
  }

  #stop(): void {
    this.#manager?.process.kill();
    this.#manager = undefined;
  }

  #losePower(): void {
    this.#stop();
    for (const disk of this.#disks) disk.losePower();
  }

  async #writeOldJournal(): Promise<void> {
    const process = this.#sim.process("older release");
    const storage = this.#tasks.open(process);
    const changes = Array.from({ length: OLD_TASKS }, (_, at) => taskAt(`task/${at}`));
    for (const { key } of changes) this.#remainingOldTasks.add(key);
    await this.#sim.finish(storage.batch(changes, { sync: true }));
    process.kill();
  }

  /**
   * Opens and checks the log and the journal, as a daemon does. After a disk failure they stay
   * closed.
   */
  async #start(run: SimRun): Promise<void> {
    const process = this.#sim.process(`manager ${++this.#starts}`);
    try {
      this.#manager = await this.#sim.finish(this.#open(process));
      run.count("starts");
    } catch (error) {
      process.kill();
      if (!isDiskFailure(error)) throw error;
    }
  }

  async #crashWhileOpening(prng: Prng): Promise<void> {
    const process = this.#sim.process(`manager ${++this.#starts}`);
    this.#open(process).catch((error: unknown) => {
      if (!isDiskFailure(error)) this.#sim.fail(error);
    });
    await this.#sim.advance(prng.unit() * OPENING_MS);
    process.kill();
    this.#losePower();
  }

  async #open(process: SimProcess): Promise<ManagerProcess> {
    const files = keyFiles(this.#files.openFiles(process));
    const randomBytes = (count: number): Uint8Array => this.#randomBytes(count);
    const vault = await KeyVault.open("vault", randomBytes, files);
    if (vault.isLocked) {
      const opens = this.#unlockKeys.some((key) => key !== undefined && vault.unlock(key));
      assert(opens, "no unlock key that was set opens the vault");
    }
    const options = { vault, randomBytes, files };
    const journal = await openEncrypted(this.#openTasks(process), {
      ...options,
      path: "task keys",
      store: TASK_JOURNAL,
    });
    await this.#checkJournal(journal.storage);
    const { storage, keys } = await openEncrypted(this.#raft.open(process), {
      ...options,
      path: "log keys",
      store: RAFT_LOG,
    });
    const store = await LogStore.open(storage);
    if (!store.identity) {
      assert(this.#acknowledged === 0, "the log is empty");
      await store.initialise({ identity: { raftId: 7n, introduced: [] } });
    }
    for await (const [key, value] of storage.range({ gte: NOTE })) {
      assert(new TextDecoder().decode(value) === key, `${key} has the wrong value`);
    }
    const last = await lastIndexOf(store);
    assert(
      last >= this.#acknowledged,
      `entry ${this.#acknowledged} was acknowledged and is missing`,
    );
    this.#acknowledged = last;
    return {
      process,
      vault,
      keys,
      storage,
      store,
      journal,
      writes: new SerialQueue(),
      locks: new SerialQueue(),
      nextIndex: last + 1,
    };
  }

  /**
   * Opens the journal's storage. Its plaintext counts as erased only after a purge that follows
   * full encryption.
   */
  #openTasks(process: SimProcess): Storage {
    const storage = this.#tasks.open(process);
    const purge = async (): Promise<void> => {
      await storage.purge();
      const values = [...this.#tasks.contents.values()].map((value) => Buffer.from(value));
      this.#hasPlaintext = values.some((value) => value.includes(TASK_TEXT));
    };
    return {
      purge,
      get: (key) => storage.get(key),
      range: (range) => storage.range(range),
      batch: (changes, how) => storage.batch(changes, how),
      close: () => storage.close(),
    };
  }

  async #checkJournal(journal: Storage): Promise<void> {
    assert(!this.#hasPlaintext, "tasks are stored unencrypted");
    const found = new Set<string>();
    for await (const [key, value] of journal.range({ gte: "task/" })) {
      const text = new TextDecoder().decode(value);
      assert(text === TASK_TEXT + key, `${key} has the wrong value`);
      found.add(key);
    }
    for (const key of this.#remainingOldTasks) assert(found.has(key), `${key} is missing`);
  }

  #randomBytes(count: number): Uint8Array {
    return Uint8Array.from({ length: count }, () => this.#sim.prng.below(256));
  }
}

function isDiskFailure(error: unknown): boolean {
  const cause = error instanceof Error && error.cause ? error.cause : error;
  return cause instanceof StorageFailure;
}
