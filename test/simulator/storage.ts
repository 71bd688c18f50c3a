import { OperationalError } from "../../src/base/errors.ts";
import { SerialQueue } from "../../src/system/async/serial-queue.ts";
import { FailStop } from "../../src/system/storage/fail-stop.ts";
import type { Storage, StorageChange, StorageRange } from "../../src/system/storage/storage.ts";
import type { SimDisk } from "./disk.ts";
import { select } from "./level-files.ts";
import type { SimProcess } from "./process.ts";

export type Kind = "database" | "files";

/** A disk opened by one process. */
export class SimStorage implements Storage {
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
      return value === undefined ? undefined : new Uint8Array(value);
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
      yield [key, new Uint8Array(value)];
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
  return change.type === "put" ? { ...change, value: new Uint8Array(change.value) } : change;
}
