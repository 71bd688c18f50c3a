import {
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  rmdirSync,
  statfsSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { geteuid } from "node:process";
import { errnoOf, messageOf } from "../../../base/errors.ts";
import type { RestartPermit } from "../../../model/task/restart-policy.ts";
import type { Log } from "../../../system/log.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import type { RestartPermits } from "../engine.ts";
import { IN_MEMORY } from "../memory-files.ts";

/**
 * Keeps one file for each permit on a tmpfs, so calls do not block, a full disk does not matter, and
 * a reboot erases them. If a file cannot be written, its permit lasts only as long as this process.
 * The files outlive an upgrade: keep the format.
 */
export class PermitFiles implements RestartPermits {
  readonly #directory: string;
  readonly #warning: RepeatedWarning;
  readonly #permits = new Map<string, RestartPermit>();

  constructor(directory: string, log: Log) {
    this.#directory = directory;
    this.#warning = new RepeatedWarning(
      log,
      "cannot save which tasks may restart without a leader",
    );
    this.#attempt(() => {
      this.#checkDirectory();
      for (const taskId of readdirSync(directory)) {
        const text = readFileSync(join(directory, taskId), "utf8");
        const [count = 0, ...timesMs] = text.split(" ").map((each) => Number(each) || 0);
        this.#permits.set(taskId, { count, timesMs });
      }
    });
  }

  get(taskId: string): RestartPermit | undefined {
    return this.#permits.get(taskId);
  }

  set(taskId: string, permit: RestartPermit): void {
    this.#permits.set(taskId, permit);
    this.#attempt(() => {
      mkdirSync(dirname(this.#directory), { recursive: true, mode: 0o711 });
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      this.#checkDirectory();
      const text = [permit.count, ...permit.timesMs].join(" ");
      writeFileSync(join(this.#directory, taskId), text, { mode: 0o600 });
    });
  }

  clear(taskId: string): void {
    if (!this.#permits.delete(taskId)) return;
    this.#attempt(() => {
      this.#checkDirectory();
      rmSync(join(this.#directory, taskId), { force: true });
      if (this.#permits.size === 0) rmdirSync(this.#directory);
    });
  }

  /** For a node that leaves its cluster. */
  clearAll(): void {
    for (const taskId of this.#permits.keys()) this.clear(taskId);
  }

  /** Any user can create directories below /dev/shm. */
  #checkDirectory(): void {
    const stats = lstatSync(this.#directory);
    if (!stats.isDirectory() || stats.uid !== geteuid?.() || (stats.mode & 0o022) !== 0)
      throw new Error(`"${this.#directory}" is not this daemon's own directory: remove it`);
    if (!IN_MEMORY.includes(statfsSync(this.#directory).type))
      throw new Error(
        `"${this.#directory}" is on a disk: give --memory-dir a directory on a tmpfs`,
      );
  }

  #attempt(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (errnoOf(error) !== "ENOENT") this.#warning.failed(messageOf(error));
    }
  }
}
