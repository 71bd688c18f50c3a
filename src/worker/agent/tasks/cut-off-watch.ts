import type { Task } from "../../../model/generated/types.ts";
import { CUT_OFF_MS } from "../../../model/node/timers.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import { holdsLease, type Watchdog } from "../../engine/engine.ts";
import type { TaskGates } from "./task-gates.ts";

/** The silence is counted in ticks, so that a stall of this process uses up only one. */
const TICK_MS = 1_000;
/** Longer than the time between two renewals, so that a node with a leader sends no probes. */
const PROBE_AFTER_MS = 3_000;

export interface CutOffWatchDeps extends Pick<Context, "clock" | "log"> {
  readonly watchdog: Watchdog | undefined;
  readonly gates: TaskGates;
  /** Resolves to true if a host runs at `host:port`, even without its daemon. */
  readonly probeHost?: ((address: string, signal: AbortSignal) => Promise<boolean>) | undefined;
}

interface Holder {
  readonly task: Task;
  readonly leaseMs: number;
}

/**
 * Closes gates while no other node answers, because a failover would lose the further writes.
 * The managers never rely on that: they wait for the lease, within which a gate may open again.
 */
export class CutOffWatch {
  readonly #deps: CutOffWatchDeps;
  /** By task id. */
  readonly #holders = new Map<string, Holder>();
  readonly #wake = new Wake();
  #addresses: readonly string[] = [];
  #hasContact = false;
  #isCutOff = false;

  constructor(deps: CutOffWatchDeps) {
    this.#deps = deps;
  }

  add(task: Task, leaseMs: number): void {
    if (this.#deps.probeHost) this.#holders.set(task.id, { task, leaseMs });
  }

  forget(taskId: string): void {
    this.#holders.delete(taskId);
  }

  /** Call it with each response of the leader. One without a grant names no nodes. */
  onResponse(peerAddresses: readonly string[]): void {
    if (peerAddresses.length > 0) this.#addresses = peerAddresses;
    this.#onContact();
  }

  async run(signal: AbortSignal): Promise<void> {
    const tick = { clock: this.#deps.clock, ms: TICK_MS };
    let silentMs = 0;
    for (;;) {
      await this.#wake.wait(signal, this.#leased().length > 0 ? tick : undefined);
      if (signal.aborted) return;
      silentMs = this.#hasContact ? 0 : silentMs + TICK_MS;
      this.#hasContact = false;
      this.#setCutOff(silentMs >= CUT_OFF_MS);
      if (silentMs >= PROBE_AFTER_MS)
        for (const address of this.#addresses) void this.#probe(address, signal);
    }
  }

  async #probe(address: string, signal: AbortSignal): Promise<void> {
    if (await this.#deps.probeHost?.(address, signal)) this.#onContact();
  }

  #onContact(): void {
    this.#hasContact = true;
    this.#wake.set();
  }

  #setCutOff(isCutOff: boolean): void {
    if (isCutOff === this.#isCutOff) return;
    this.#isCutOff = isCutOff;
    const { watchdog, gates, log } = this.#deps;
    for (const { task, leaseMs } of this.#leased()) {
      const taskId = task.id;
      if (isCutOff) log.warn("no other node answers, closing the network of a task", { taskId });
      else log.info("another node answers, opening the network of a task", { taskId });
      const untilMs = isCutOff ? 0 : (watchdog?.get(taskId)?.stopAtMs ?? 0);
      gates.onGrant(task, { untilMs, leaseMs, allowsGate: true });
    }
  }

  #leased(): readonly Holder[] {
    const { watchdog } = this.#deps;
    return [...this.#holders.values()].filter(({ task }) => holdsLease(watchdog, task.id));
  }
}
