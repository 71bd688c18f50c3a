import { mkdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { errorCodeOf } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import { checkClean, copyTree } from "../volumes/archives.ts";
import { diskFullError, freeBytes } from "../volumes/disk.ts";
import { runToEnd } from "../volumes/programs.ts";
import { sumReader } from "./file-sums.ts";
import { listTree, pathIn, type Entry } from "./listing.ts";
import {
  findChanges,
  findRenames,
  mergeCopies,
  takeBaseline,
  type Baseline,
} from "./two-passes.ts";

/** Files that have changed within this time are expected to change again. */
const RECENT_MS = 60_000;
/** Cloning this many files takes about a second. */
const FEW_FILES = 10_000;
/** Cloning a file takes about as long as copying this much. */
const BYTES_PER_CLONE = 64 << 10;
const FIRST_PASS_ATTEMPTS = 3;

/** A copy of a tree at one instant. Call the methods in order, and `capture` while nothing writes. */
export class LocalCopy {
  readonly source: string;
  readonly path: string;
  readonly #first: string;
  readonly #scratch: string;
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #confirmed: Baseline = new Map();
  #usesReflinks = false;
  #kept: readonly string[] = [];

  /** `scratch` is an empty directory, which the caller removes. */
  constructor(source: string, scratch: string, clock: Pick<Clock, "wallMs">) {
    this.source = source;
    this.path = join(scratch, "_data");
    this.#first = join(scratch, "first");
    this.#scratch = scratch;
    this.#clock = clock;
  }

  /** Chooses the method with the shorter pause, and returns the space that it needs at least. */
  async plan(signal: AbortSignal): Promise<number> {
    const recentMs = this.#clock.wallMs() - RECENT_MS;
    let [count, bytes, recentBytes] = [0, 0, 0];
    let largest: Entry | undefined;
    for await (const entry of listTree(this.source, true, signal)) {
      count++;
      bytes += entry.diskBytes;
      if (entry.changedMs > recentMs) recentBytes += entry.diskBytes;
      if (entry.type === "f" && entry.diskBytes > (largest?.diskBytes ?? 0)) largest = entry;
    }
    if (largest && count <= FEW_FILES + recentBytes / BYTES_PER_CLONE)
      this.#usesReflinks = await this.#canClone(largest, signal);
    return this.#usesReflinks ? 0 : bytes;
  }

  async prepare(signal: AbortSignal): Promise<void> {
    // A clone first writes the file's dirty pages, which would lengthen the pause.
    const baseline = await takeBaseline(this.source, this.#clock, signal);
    if (this.#usesReflinks || baseline.size === 0) return;
    const startMs = this.#clock.wallMs();
    await this.#copyLive(signal);
    const mayHaveMoved = await findRenames(this.source, startMs, signal);
    const sumsOf = sumReader(signal);
    const isEqual = async (entry: Entry, copy: Entry): Promise<boolean> => {
      const own = await sumsOf(this.source, entry);
      return own !== undefined && own.digest === (await sumsOf(this.#first, copy))?.digest;
    };
    for await (const copy of listTree(this.#first, false, signal)) {
      const { path, type, stamp } = copy;
      if (type !== "f") continue;
      const entry = baseline.get(path);
      if (entry?.stamp === stamp && (!mayHaveMoved(path) || (await isEqual(entry, copy))))
        this.#confirmed.set(entry.path, entry);
      else await rm(pathIn(this.#first, path));
    }
  }

  async capture(signal: AbortSignal): Promise<void> {
    const changes = await findChanges(this.source, this.#confirmed, signal);
    if (!changes) {
      checkClean(await runToEnd("cp", ["-aT", "--reflink=auto", this.source, this.path], signal));
      return;
    }
    if (changes.copiedBytes > (await freeBytes(this.#scratch))) throw diskFullError();
    await mkdir(this.path);
    await copyTree(this.source, this.path, changes.copied, signal);
    this.#kept = changes.kept;
  }

  async finish(signal: AbortSignal): Promise<void> {
    await mergeCopies(this.#first, this.path, this.#kept, signal);
    await this.#removeFirst(signal);
  }

  /** `tar` fails if an entry changes its type while it is read. */
  async #copyLive(signal: AbortSignal): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      await mkdir(this.#first);
      try {
        await copyTree(this.source, this.#first, "live", signal);
        return;
      } catch (error) {
        if (attempt === FIRST_PASS_ATTEMPTS || errorCodeOf(error) !== "failedPrecondition")
          throw error;
        await this.#removeFirst(signal);
      }
    }
  }

  async #canClone({ path }: Entry, signal: AbortSignal): Promise<boolean> {
    const isFile = (await stat(this.source)).isFile();
    const file = isFile ? this.source : pathIn(this.source, path).toString();
    const { status } = await runToEnd("cp", ["-aT", "--reflink=always", file, this.#first], signal);
    await this.#removeFirst(signal);
    return status === 0;
  }

  /** Node's recursive `rm` would fill the thread pool, which the Raft log's writes share. */
  async #removeFirst(signal: AbortSignal): Promise<void> {
    checkClean(await runToEnd("rm", ["-rf", this.#first], signal));
  }
}
