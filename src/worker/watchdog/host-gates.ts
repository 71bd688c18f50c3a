import { randomInt } from "node:crypto";
import { closeSync, openSync } from "node:fs";
import { pid as ownPid } from "node:process";
import { OperationalError, messageOf } from "../../base/errors.ts";
import type { Gates, GateRequest } from "../engine/gates.ts";
import { bootTimeMs, type DeadlineFiles } from "./deadline-files.ts";
import { followScript, hookScript, startScript } from "./gate-rules.ts";
import { awakeTimeMs, networkOf, type GateState, type GatedProcess } from "./gate-state.ts";

/** A gate may close this share of the lease early, so that only every second renewal runs nft. */
const EARLY_SHARE = 0.175;
/** Timers as shares of the lease: for this grant, however slow nft is, and for a later one. */
const SHARES = [0.4, 0.7, 0.9, 0.95, 1.1, 1.15, 1.175, 1.25];
/** Covers the resolution of the kernel's timers and of the boot time. */
const TICK_MS = 50;
/** Within the range of the timeouts in every nft. */
const MAX_OPEN_MS = 14 * 24 * 3_600_000;

export interface HostGatesDeps {
  readonly files: DeadlineFiles;
  /** Throws unless the program succeeds. */
  readonly run: (argv: readonly string[], input: string, signal: AbortSignal) => Promise<unknown>;
  readonly pidOf: (containerId: string, signal: AbortSignal) => Promise<number>;
}

interface StartedTimer {
  readonly key: number;
  /** The latest `awakeTimeMs` at which it ends. */
  readonly endMs: number;
}

/** Keeps the rules of gate-rules.ts in containers. Calls for one task must be sequential. */
export class HostGates implements Gates {
  readonly #deps: HostGatesDeps;
  /** By task id, if its last call has succeeded. */
  readonly #started = new Map<string, readonly StartedTimer[]>();
  /** An earlier daemon's timers may still run. */
  #nextKey = randomInt(1, 2 ** 31);

  constructor(deps: HostGatesDeps) {
    this.#deps = deps;
  }

  has(taskId: string): boolean {
    return this.#deps.files.hasGate(taskId);
  }

  async open(request: GateRequest, signal: AbortSignal): Promise<void> {
    try {
      await this.#open(request, signal);
    } catch (cause) {
      this.forget(request.taskId);
      if (cause instanceof OperationalError) throw cause;
      throw new OperationalError("unavailable", messageOf(cause), { cause });
    }
  }

  forget(taskId: string): void {
    this.#started.delete(taskId);
  }

  async #open({ taskId, containerId, untilMs }: GateRequest, signal: AbortSignal): Promise<void> {
    const { files, pidOf } = this.#deps;
    const known = files.readGate(taskId);
    const pid = known && networkOf(known) ? known.pid : await pidOf(containerId, signal);
    const target = { containerId, pid };
    const { devices, identity } = networkOf(target) ?? noNetwork();
    const nowMs = awakeTimeMs();
    const leftMs = Math.min(MAX_OPEN_MS, untilMs - bootTimeMs() - TICK_MS);
    if (leftMs <= 0 && known?.identity === identity) return this.#close(taskId, known, signal);
    const earliestMs = nowMs + leftMs * (1 - EARLY_SHARE);
    const latestMs = nowMs + leftMs;
    const fits = ({ endMs }: StartedTimer): boolean => endMs <= latestMs;
    const started = known?.identity === identity ? this.#started.get(taskId) : undefined;
    // The end of a waiver shortens the lease.
    const { closesAtMs = 0 } = known ?? {};
    if (started && closesAtMs >= earliestMs && closesAtMs <= latestMs + TICK_MS / 2) return;
    let timer = started?.findLast(fits);
    if (!timer || timer.endMs < earliestMs) {
      const hooks = started ? [] : hookScript(devices, this.#nextKey++);
      timer = (await this.#runAndStart(target, hooks, leftMs, signal)).findLast(fits);
    }
    if (!timer) throw new OperationalError("deadlineExceeded", "nft was too slow for the lease");
    const state = { ...target, identity, closesAtMs: timer.endMs };
    // The next daemon must know of the gate, but the watchdog cannot rely on new hooks yet.
    files.writeGate(taskId, { ...state, identity: known?.identity ?? "" });
    const next = await this.#runAndStart(target, followScript(timer.key), leftMs, signal);
    if (known?.identity !== identity) files.writeGate(taskId, state);
    this.#started.set(taskId, next);
  }

  /** Follows a timer that was never started. The watchdog may rely on that only afterwards. */
  async #close(taskId: string, gate: GateState, signal: AbortSignal): Promise<void> {
    await this.#runAndStart(gate, followScript(this.#nextKey++), 0, signal);
    const closesAtMs = Math.min(gate.closesAtMs, awakeTimeMs());
    this.#deps.files.writeGate(taskId, { ...gate, closesAtMs });
  }

  /** Runs the script in the container's network, and starts new timers there. */
  async #runAndStart(
    target: GatedProcess,
    script: readonly string[],
    leftMs: number,
    signal: AbortSignal,
  ): Promise<readonly StartedTimer[]> {
    // A timeout of less than one tick would mean none.
    const timers = SHARES.map((share) => ({
      key: this.#nextKey++,
      ms: Math.max(TICK_MS, Math.floor(leftMs * share)),
    }));
    // The descriptor pins the namespace: a reused pid must never close the network of the host.
    const descriptor = openSync(`/proc/${target.pid}/ns/net`, "r");
    try {
      if (!networkOf(target)) noNetwork();
      const argv = ["nsenter", `--net=/proc/${ownPid}/fd/${descriptor}`, "nft", "-f", "-"];
      await this.#deps.run(argv, [...script, ...startScript(timers), ""].join("\n"), signal);
    } finally {
      closeSync(descriptor);
    }
    const doneMs = awakeTimeMs();
    return timers.map(({ key, ms }) => ({ key, endMs: doneMs + ms }));
  }
}

function noNetwork(): never {
  throw new OperationalError("notFound", "skeind sees no process of the container in its network");
}
