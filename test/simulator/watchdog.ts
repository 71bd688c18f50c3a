import { type Deadline, isWaived } from "../../src/model/node/leases.ts";
import type { Watchdog } from "../../src/worker/engine/engine.ts";
import type { SimEngineHost } from "./engine.ts";
import { SimGates } from "./gates.ts";
import type { Simulation } from "./simulation.ts";

/** The real watchdog polls, and asks the engine. */
const LATE_MS = 500;

/** A host's watchdog. It outlives the daemon, and its deadlines last until a reboot. */
export class SimWatchdog implements Watchdog {
  readonly gates: SimGates;
  readonly #sim: Simulation;
  readonly #engine: SimEngineHost;
  readonly #deadlines = new Map<string, Deadline>();
  readonly #cancels = new Map<string, readonly (() => void)[]>();
  /** Speed of the host's clock. Set it before the first deadline. */
  rate = 1;

  constructor(sim: Simulation, engine: SimEngineHost) {
    this.#sim = sim;
    this.#engine = engine;
    this.gates = new SimGates(engine);
  }

  nowMs(): number {
    return this.#sim.nowMs * this.rate;
  }

  get(taskId: string): Deadline | undefined {
    return this.#deadlines.get(taskId);
  }

  set(taskId: string, deadline: Deadline): void {
    this.#cancel(taskId);
    this.#deadlines.set(taskId, deadline);
    // The real one kills a task whose gate is not closed. Here, the gate alone must be enough.
    if (deadline.isGated || isWaived(deadline)) return;
    const engine = this.#engine;
    const at = (ms: number, act: () => void): (() => void) =>
      this.#sim.schedule(Math.max(0, ms - this.nowMs()) / this.rate + LATE_MS, act);
    const stop = (): void => {
      const container = engine.find(taskId);
      if (container?.phase === "created") engine.discard(taskId);
      else if (container && engine.fateOf(container.task).stubborn !== true) engine.stop(taskId);
    };
    const kill = (): void => engine.stop(taskId);
    this.#cancels.set(taskId, [at(deadline.stopAtMs, stop), at(deadline.killAtMs, kill)]);
  }

  clear(taskId: string): void {
    this.#cancel(taskId);
    this.#deadlines.delete(taskId);
    this.gates.remove(taskId);
  }

  #cancel(taskId: string): void {
    for (const cancel of this.#cancels.get(taskId) ?? []) cancel();
    this.#cancels.delete(taskId);
  }

  async ready(): Promise<void> {
    // It always runs.
  }

  close(): void {
    // It outlives the daemon.
  }

  losePower(): void {
    for (const taskId of [...this.#deadlines.keys()]) this.clear(taskId);
  }
}
