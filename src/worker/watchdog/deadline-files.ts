import { existsSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { uptime } from "node:os";
import { join } from "node:path";
import { pid as ownPid } from "node:process";
import { errnoOf } from "../../base/errors.ts";
import type { Deadline } from "../../model/node/leases.ts";
import type { GateState } from "./gate-state.ts";

const DEADLINE = ".deadline";
const EXPIRED = ".expired";
const GATE = ".gate";
const PID_FILE = "watchdog.pid";
/** Has the pid too, if the watchdog knows gates. One of an earlier release stops a gated task. */
const GATES_PID_FILE = "gates.pid";

/** Time since the host's boot. All processes share it, and it includes time spent in suspend. */
export function bootTimeMs(): number {
  return uptime() * 1000;
}

/**
 * The directory through which a daemon and its watchdog communicate. It is on a tmpfs, so calls do not
 * block, and a reboot erases it. A watchdog outlives an upgrade: keep the format.
 */
export class DeadlineFiles {
  readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** By task id. A deadline that has expired stays so, even if the daemon extended it just then. */
  readAll(): Map<string, Deadline> {
    const deadlines = new Map<string, Deadline>();
    for (const name of unlessMissing(() => readdirSync(this.directory)) ?? []) {
      if (!name.endsWith(DEADLINE)) continue;
      const taskId = name.slice(0, -DEADLINE.length);
      const text = this.#read(taskId + EXPIRED) ?? this.#read(name);
      const [stopAtMs = 0, killAtMs = 0, gated] =
        text?.split(" ").map((each) => Number(each) || 0) ?? [];
      if (text !== undefined) deadlines.set(taskId, { stopAtMs, killAtMs, isGated: gated === 1 });
    }
    return deadlines;
  }

  hasExpired(taskId: string): boolean {
    return existsSync(join(this.directory, taskId + EXPIRED));
  }

  write(taskId: string, { stopAtMs, killAtMs, isGated }: Deadline): void {
    this.#write(taskId + DEADLINE, `${stopAtMs} ${killAtMs}${isGated ? " 1" : ""}`);
  }

  hasGate(taskId: string): boolean {
    return existsSync(join(this.directory, taskId + GATE));
  }

  readGate(taskId: string): GateState | undefined {
    const [containerId, pid, closesAtMs, identity] = this.#read(taskId + GATE)?.split("\n") ?? [];
    if (containerId === undefined || identity === undefined) return undefined;
    return { containerId, pid: Number(pid), closesAtMs: Number(closesAtMs), identity };
  }

  writeGate(taskId: string, { containerId, pid, closesAtMs, identity }: GateState): void {
    this.#write(taskId + GATE, [containerId, pid, closesAtMs, identity].join("\n"));
  }

  markExpired(taskId: string, { stopAtMs, killAtMs }: Deadline): void {
    if (existsSync(join(this.directory, taskId + DEADLINE)))
      this.#write(taskId + EXPIRED, `${stopAtMs} ${killAtMs}`);
  }

  remove(taskId: string): void {
    for (const suffix of [DEADLINE, EXPIRED, GATE]) this.#remove(taskId + suffix);
  }

  readPid(): number | undefined {
    return Number(this.#read(PID_FILE)) || undefined;
  }

  knowsGates(pid: number | undefined): boolean {
    return Number(this.#read(GATES_PID_FILE)) === pid;
  }

  writePid(pid: number): void {
    this.#write(GATES_PID_FILE, String(pid));
    this.#write(PID_FILE, String(pid));
  }

  removePid(): void {
    this.#remove(PID_FILE);
  }

  #read(name: string): string | undefined {
    return unlessMissing(() => readFileSync(join(this.directory, name), "utf8"));
  }

  #write(name: string, text: string): void {
    const temporary = join(this.directory, `${ownPid}.new`);
    writeFileSync(temporary, text, { mode: 0o600 });
    renameSync(temporary, join(this.directory, name));
  }

  #remove(name: string): void {
    rmSync(join(this.directory, name), { force: true });
  }
}

export function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (errnoOf(error) === "ENOENT" || errnoOf(error) === "ESRCH") return undefined;
    throw error;
  }
}
