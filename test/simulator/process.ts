import { assert } from "../../src/base/assert.ts";
import { SimClock } from "./clock.ts";
import { SimEntropy } from "./entropy.ts";
import type { SimLog } from "./log.ts";
import type { Simulation } from "./simulation.ts";

/** An interaction of a process with its environment. */
export type Step = "an event" | "a send" | "a write";

/**
 * A simulated process. All its events (timers, messages, disk I/O) go through `post`, which defers
 * them while it is paused (SIGSTOP) and drops them once it is dead (SIGKILL).
 */
export class SimProcess {
  readonly sim: Simulation;
  readonly name: string;
  readonly host: string;
  /** 1 for the first process of this name. */
  readonly incarnation: number;
  readonly clock: SimClock;
  readonly entropy: SimEntropy;
  readonly log: SimLog;
  /** May kill the process. Its current turn then runs to the end, but cannot send or write. */
  beforeStep: ((step: Step) => void) | undefined;
  #state: "running" | "paused" | "dead" = "running";
  #deferred: (() => void)[] = [];
  #releasing = false;
  readonly #listeners = new Set<(state: "paused" | "running" | "dead") => void>();

  constructor(sim: Simulation, name: string, host: string, incarnation: number) {
    this.sim = sim;
    this.name = name;
    this.host = host;
    this.incarnation = incarnation;
    this.clock = new SimClock(this);
    this.entropy = new SimEntropy(sim.fork(`${name}#${incarnation}`));
    this.log = sim.logBook.log(`${name}#${incarnation}`);
  }

  get isAlive(): boolean {
    return this.#state !== "dead";
  }

  get isPaused(): boolean {
    return this.#state === "paused";
  }

  /** Announces a step. Returns false if the process is dead, and the step must be dropped. */
  step(step: Step): boolean {
    if (this.isAlive) this.beforeStep?.(step);
    return this.isAlive;
  }

  /** Runs `work` now, defers it if the process is paused, or drops it if the process is dead. */
  post(work: () => void): void {
    if (this.#state === "dead") return;
    // Events deferred by a pause run first.
    if (this.#state === "paused" || this.#deferred.length > 0) this.#deferred.push(work);
    else this.#perform(work);
  }

  /** SIGSTOP: no code runs, but the clock advances and connections stay open. */
  pause(): void {
    assert(this.#state === "running", `Cannot pause ${this.name}: it is ${this.#state}`);
    this.sim.note(`pause ${this.name}`);
    this.#setState("paused");
  }

  /** SIGCONT: deferred events run in order. */
  resume(): void {
    assert(this.#state === "paused", `Cannot resume ${this.name}: it is ${this.#state}`);
    this.sim.note(`resume ${this.name}`);
    this.#setState("running");
    this.#release();
  }

  /** SIGKILL. */
  kill(): void {
    if (this.#state === "dead") return;
    this.sim.note(`kill ${this.name}`);
    this.#deferred = [];
    this.#setState("dead");
    this.#listeners.clear();
  }

  /** Calls `listener` when the process is paused, resumed or killed. */
  onState(listener: (state: "paused" | "running" | "dead") => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #setState(state: "paused" | "running" | "dead"): void {
    this.#state = state;
    for (const listener of [...this.#listeners]) listener(state);
  }

  /** Runs one deferred event per turn, so that promises settle in between. */
  #release(): void {
    if (this.#releasing) return;
    this.#releasing = true;
    this.sim.schedule(0, () => {
      this.#releasing = false;
      if (this.#state !== "running") return;
      const next = this.#deferred.shift();
      if (next === undefined) return;
      this.#perform(next);
      this.#release();
    });
  }

  #perform(work: () => void): void {
    try {
      if (this.step("an event")) work();
    } catch (error) {
      this.sim.fail(error);
    }
  }
}
