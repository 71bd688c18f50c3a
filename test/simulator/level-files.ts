import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import type { StorageChange, StorageRange } from "../../src/system/storage/storage.ts";
import { recoverTornLog, type TornLog } from "./log-image.ts";

type Batch = readonly StorageChange[];

interface LogFile {
  readonly batches: Batch[];
  /** Number of batches that are guaranteed to survive a power loss. */
  synced: number;
  /** The log ends in a truncated record, which makes later writes unreadable. */
  isTorn: boolean;
  hasLostBatches: boolean;
}

/**
 * Models LevelDB's tables and log files. A sync covers only the newest log file. An older one is
 * closed without a sync and removed once a table holds its contents.
 * Source: LevelDB db/db_impl.cc, `Write`, `MakeRoomForWrite`, `RecoverLogFile`.
 */
export class LevelFiles {
  #tables = new Map<string, Uint8Array>();
  #logs: LogFile[] = [newLog()];
  /** Contents as seen by the process that has the database open. */
  #visible = new Map<string, Uint8Array>();
  /** Set if recovery took a torn write for corruption. */
  #corruption: string | undefined;

  get visible(): ReadonlyMap<string, Uint8Array> {
    return this.#visible;
  }

  /** Contents after a worst-case power loss. */
  get durable(): ReadonlyMap<string, Uint8Array> {
    return this.#replay(({ synced }) => synced);
  }

  get hasOlderLog(): boolean {
    return this.#logs.length > 1;
  }

  /** LevelDB keeps at most two log files and never rotates an empty one. */
  get canSwitchLog(): boolean {
    return !this.hasOlderLog && this.#newest.batches.length > 0;
  }

  append(batch: Batch, sync: boolean): void {
    const log = this.#newest;
    if (log.isTorn) log.hasLostBatches = true;
    else log.batches.push(batch);
    if (sync) log.synced = log.batches.length;
    apply(this.#visible, batch);
  }

  /**
   * Records a failed write. Even if it reached the log in full, it is invisible until the next
   * `open`.
   */
  appendFailed(batch: Batch, isWhole: boolean): void {
    const log = this.#newest;
    if (isWhole && !log.isTorn) log.batches.push(batch);
    else log.isTorn = true;
  }

  switchLog(): void {
    this.#logs.push(newLog());
  }

  /** Writes the oldest log to a table. */
  compactOldest(): void {
    const log = this.#logs.shift();
    assert(log !== undefined && this.#logs.length > 0, "LevelFiles: nothing to compact");
    for (const batch of log.batches) apply(this.#tables, batch);
  }

  /**
   * Replays the logs. Unless `syncs` is false, also writes them to tables, as LevelDB's recovery
   * does.
   */
  open(syncs = true): void {
    if (this.#corruption !== undefined) throw new OperationalError("dataLoss", this.#corruption);
    if (this.#logs.some(({ hasLostBatches }) => hasLostBatches)) {
      throw new OperationalError("dataLoss", "Sound records follow a truncated one");
    }
    this.#visible = this.#replay(({ batches }) => batches.length);
    this.#newest.isTorn = false;
    if (!syncs) return;
    this.#tables = new Map(this.#visible);
    this.#logs = [newLog()];
  }

  /**
   * Drops a random suffix of each log's unsynced batches. The first of them is written in part, and
   * the daemon's recovery code decides which batches remain.
   */
  losePower(prng: Prng, sectorPrng = prng, onTorn?: (log: TornLog) => void): string {
    let [survivors, unsynced] = [0, 0];
    for (const log of this.#logs) {
      const count = log.batches.length - log.synced;
      const survivorCount = prng.below(count + 1);
      const complete = log.batches.slice(0, log.synced + survivorCount);
      const partial = log.batches[complete.length];
      if (partial) {
        const torn = recoverTornLog(complete, partial, sectorPrng);
        log.batches.length = torn.recovered;
        if (torn.end.kind === "torn") onTorn?.(torn);
        if (torn.end.kind === "damaged")
          this.#corruption = `Recovery rejected a torn record: ${torn.end.problem}`;
      }
      survivors += survivorCount;
      unsynced += count;
    }
    this.#visible = this.#replay(({ batches }) => batches.length);
    return `${survivors} of ${unsynced}`;
  }

  /** Changes the contents durably, bypassing the log. */
  edit(change: (contents: Map<string, Uint8Array>) => void): void {
    change(this.#visible);
    this.#tables = new Map(this.#visible);
    this.#logs = [newLog()];
  }

  get #newest(): LogFile {
    const log = this.#logs.at(-1);
    assert(log !== undefined, "LevelFiles: there is always a log");
    return log;
  }

  #replay(count: (log: LogFile) => number): Map<string, Uint8Array> {
    const contents = new Map(this.#tables);
    for (const log of this.#logs) {
      for (const batch of log.batches.slice(0, count(log))) apply(contents, batch);
    }
    return contents;
  }
}

function newLog(): LogFile {
  return { batches: [], synced: 0, isTorn: false, hasLostBatches: false };
}

function apply(contents: Map<string, Uint8Array>, batch: Batch): void {
  for (const change of batch) {
    if (change.type === "put") contents.set(change.key, change.value);
    else contents.delete(change.key);
  }
}

export function select(
  contents: ReadonlyMap<string, Uint8Array>,
  range: StorageRange,
): (readonly [string, Uint8Array])[] {
  const found = [...contents].filter(
    ([key]) =>
      (range.gte === undefined || compareUtf8(key, range.gte) >= 0) &&
      (range.lt === undefined || compareUtf8(key, range.lt) < 0),
  );
  found.sort(([a], [b]) => compareUtf8(a, b));
  if (range.reverse === true) found.reverse();
  return range.limit === undefined ? found : found.slice(0, range.limit);
}

/** UTF-8 order is code point order, so surrogates must sort after all other code units. */
function compareUtf8(a: string, b: string): number {
  const shared = Math.min(a.length, b.length);
  for (let index = 0; index < shared; index++) {
    const difference = rank(a.charCodeAt(index)) - rank(b.charCodeAt(index));
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

function rank(code: number): number {
  return code >= 0xd800 && code <= 0xdfff ? code + 0x10000 : code;
}
