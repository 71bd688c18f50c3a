import { lstatSync, mkdirSync, readFileSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import { execPath, getuid } from "node:process";
import { fileURLToPath } from "node:url";
import { OperationalError, messageOf } from "../../base/errors.ts";
import type { Deadline } from "../../model/node/leases.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import type { Context } from "../../system/context.ts";
import { RepeatedWarning } from "../../system/repeated-warning.ts";
import { DockerHttp } from "../engine/docker/docker-http.ts";
import type { Watchdog } from "../engine/engine.ts";
import { IN_MEMORY } from "../engine/memory-files.ts";
import { startProgram } from "../engine/start-program.ts";
import { DeadlineFiles, bootTimeMs, unlessMissing } from "./deadline-files.ts";
import { HostGates, type HostGatesDeps } from "./host-gates.ts";

const PROGRAM = fileURLToPath(new URL("../../../bin/watchdog.js", import.meta.url));
/** As `ps` shows it. It does not contain "skeind", so `pkill skeind` spares it. */
export const WATCHDOG_TITLE = "skein-watchdog";

const EXPIRED: Deadline = { stopAtMs: 0, killAtMs: 0 };
const SUPERVISE_MS = 1_000;
const START_POLL_MS = 25;
const START_TIMEOUT_MS = 30_000;

export interface HostWatchdogOptions extends Pick<Context, "clock" | "log"> {
  /** On a tmpfs, and private to this node. */
  readonly directory: string;
  readonly socketPath: string;
  /** Without it, tasks get no gates. */
  readonly run?: HostGatesDeps["run"];
}

/** The daemon's side of the watchdog: writes the deadlines, and keeps the process running. */
export class HostWatchdog implements Watchdog {
  readonly gates: HostGates | undefined;
  readonly #options: HostWatchdogOptions;
  readonly #files: DeadlineFiles;
  readonly #deadlines: Map<string, Deadline>;
  readonly #starts = new SerialQueue();
  readonly #lifetime = new AbortController();
  #isSupervising = false;

  constructor(options: HostWatchdogOptions) {
    this.#options = options;
    this.#files = new DeadlineFiles(options.directory);
    this.#deadlines = this.#load();
    const { run } = options;
    this.gates = run && new HostGates({ files: this.#files, run, pidOf: this.#pidOf });
    void this.#supervise();
  }

  nowMs(): number {
    return bootTimeMs();
  }

  get(taskId: string): Deadline | undefined {
    return this.#files.hasExpired(taskId) ? EXPIRED : this.#deadlines.get(taskId);
  }

  set(taskId: string, deadline: Deadline): void {
    this.#access(() => {
      prepareDirectory(this.#files.directory);
      this.#files.write(taskId, deadline);
    });
    this.#deadlines.set(taskId, deadline);
    void this.#supervise();
  }

  clear(taskId: string): void {
    this.#access(() => this.#files.remove(taskId));
    this.#deadlines.delete(taskId);
    this.gates?.forget(taskId);
  }

  ready(): Promise<void> {
    return this.#starts.run(async () => {
      if (this.#isRunning()) return;
      const { clock, log, directory, socketPath } = this.#options;
      // In a session of its own, so that signals to the daemon's process group miss it.
      const child = await startProgram(execPath, [PROGRAM, directory, socketPath], {
        detached: true,
        stdio: "ignore",
        cwd: "/",
      });
      child.unref();
      const endMs = clock.monotonicMs() + START_TIMEOUT_MS;
      const { signal } = this.#lifetime;
      while (!this.#isRunning()) {
        const hasEnded = (child.exitCode ?? child.signalCode) !== null;
        if (hasEnded || signal.aborted || clock.monotonicMs() > endMs)
          throw new OperationalError("unavailable", `The watchdog ${PROGRAM} did not start`);
        await clock.sleep(START_POLL_MS, signal);
      }
      log.info("watchdog started", { path: directory });
    });
  }

  close(): void {
    this.#lifetime.abort();
  }

  readonly #pidOf: HostGatesDeps["pidOf"] = async (containerId, signal) => {
    const http = new DockerHttp(this.#options);
    try {
      const container = await http.call({ path: `/containers/${containerId}/json` }, signal);
      return container.at("State", "Pid").number();
    } finally {
      http.close();
    }
  };

  /** A task whose deadline cannot be read is stopped. Other tasks must not be affected. */
  #load(): Map<string, Deadline> {
    try {
      return this.#files.readAll();
    } catch (error) {
      this.#options.log.warn("cannot read the leases of at-most-one tasks", { error });
      return new Map();
    }
  }

  /** Replaces a watchdog that was killed or stopped, while any task has a deadline. */
  async #supervise(): Promise<void> {
    if (this.#isSupervising) return;
    this.#isSupervising = true;
    const { clock, log } = this.#options;
    const { signal } = this.#lifetime;
    const warning = new RepeatedWarning(log, "at-most-one tasks have no watchdog");
    while (!signal.aborted && this.#deadlines.size > 0) {
      try {
        await this.ready();
        warning.succeeded();
      } catch (error) {
        if (!signal.aborted) warning.failed(messageOf(error));
      }
      await clock.sleep(SUPERVISE_MS, signal);
    }
    this.#isSupervising = false;
  }

  /** False for a zombie, after SIGSTOP, and for one that is too old. Source: proc_pid_stat(5). */
  #isRunning(): boolean {
    return this.#access(() => {
      const pid = this.#files.readPid();
      const hasGated = [...this.#deadlines.values()].some(({ isGated }) => isGated);
      if (hasGated && !this.#files.knowsGates(pid)) return false;
      const stat = pid && unlessMissing(() => readFileSync(`/proc/${pid}/stat`, "utf8"));
      return new RegExp(`^\\d+ \\(${WATCHDOG_TITLE}\\) [RSD]`).test(String(stat));
    });
  }

  #access<T>(work: () => T): T {
    try {
      return work();
    } catch (cause) {
      const text = `Cannot keep leases in "${this.#files.directory}": ${messageOf(cause)}`;
      throw new OperationalError("unavailable", text, { cause });
    }
  }
}

/** Deadlines count from the boot, so they must not survive it. */
function prepareDirectory(directory: string): void {
  mkdirSync(dirname(directory), { recursive: true, mode: 0o711 });
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const stats = lstatSync(directory);
  if (!stats.isDirectory() || stats.uid !== getuid?.() || (stats.mode & 0o022) !== 0)
    throw new Error("it is not this daemon's own directory; remove it");
  if (!IN_MEMORY.includes(statfsSync(directory).type))
    throw new Error("it is on a disk; start skeind with --memory-dir and a directory on a tmpfs");
}
