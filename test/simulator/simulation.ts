import { setMaxListeners } from "node:events";
import { assert } from "../../src/base/assert.ts";
import { messageOf } from "../../src/base/errors.ts";
import { Prng } from "../../src/base/prng.ts";
import { SimLogBook } from "./log.ts";
import { SimProcess } from "./process.ts";
import { Schedule } from "./schedule.ts";
import { Sizes } from "./sizes.ts";
import { Trace } from "./trace.ts";
import { armTripwires } from "./tripwires.ts";

// Captured before the tripwires replace it.
const realSetImmediate = globalThis.setImmediate;

// More listeners than this on one signal indicate a leak.
setMaxListeners(500);

/** Drains the microtask queue. */
function settle(): Promise<void> {
  return new Promise((resolve) => realSetImmediate(resolve));
}

/** A fixed, realistic start time for certificates and timestamps. */
const EPOCH_MS = Date.UTC(2026, 0, 1);

/** A failure of the simulated program. The message ends with the tail of the log. */
export class SimulationFailure extends Error {
  override readonly name = "SimulationFailure";
}

/**
 * A deterministic simulation with virtual time, seeded randomness and simulated processes. Time
 * passes only in `advance`, `runUntil` and `finish`, which run scheduled events in order and drain
 * the microtask queue after each.
 */
export class Simulation {
  readonly seed: number;
  /** For the scenario's own choices. */
  readonly prng: Prng;
  readonly trace = new Trace();
  readonly sizes = new Sizes();
  readonly logBook: SimLogBook;
  readonly #schedule = new Schedule();
  readonly #processes: SimProcess[] = [];
  readonly #listeners = new Set<() => void>();
  #nowMs = 0;
  #failure: unknown;
  #running = false;

  constructor(seed: number) {
    this.seed = seed;
    this.prng = this.fork("scenario");
    this.logBook = new SimLogBook(() => this.#nowMs, this.trace);
  }

  /** True time since the start; processes see it through their own clocks. */
  get nowMs(): number {
    return this.#nowMs;
  }

  get wallMs(): number {
    return EPOCH_MS + this.#nowMs;
  }

  /** Number of scheduled events; 0 once every timer has fired or been cancelled. */
  get pendingCount(): number {
    return this.#schedule.size;
  }

  get processes(): readonly SimProcess[] {
    return this.#processes;
  }

  /** Returns an independent PRNG that depends only on the seed and `label`. */
  fork(label: string): Prng {
    let hash = this.seed >>> 0 || 1;
    for (let index = 0; index < label.length; index++) {
      hash = Math.imul(hash ^ label.charCodeAt(index), 0x01000193) ^ (hash >>> 13);
    }
    return new Prng((hash >>> 0) + Math.floor(this.seed / 2 ** 32));
  }

  /** Starts a process on `host`, which defaults to `name`. */
  process(name: string, options: { readonly host?: string } = {}): SimProcess {
    const incarnation = this.#processes.filter((process) => process.name === name).length + 1;
    const process = new SimProcess(this, name, options.host ?? name, incarnation);
    this.#processes.push(process);
    this.note(`start ${name}#${incarnation}`);
    return process;
  }

  /** Calls `run` after `delayMs` of true time. Returns a function that cancels the call. */
  schedule(delayMs: number, run: () => void): () => void {
    assert(delayMs >= 0, `Simulation.schedule: delay out of range: ${delayMs}`);
    const item = this.#schedule.add(this.#nowMs + delayMs, run);
    return () => this.#schedule.cancel(item);
  }

  /** Calls `listener` after each event, once the microtask queue is empty. */
  onTurn(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Records a simulator action, such as a fault, in the trace and the log. */
  note(text: string): void {
    this.logBook.add("sim", "info", text, {});
  }

  /**
   * Fails the run: the pending `advance`, `runUntil` or `finish` throws. Only the first error is
   * kept.
   */
  fail(error: unknown): void {
    this.#failure ??= error;
  }

  async advance(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    await this.#run(endMs, () => false);
  }

  /** Advances time until `condition` holds, checking it after each event. */
  async runUntil(condition: () => boolean, limitMs: number, what = "the condition"): Promise<void> {
    const endMs = this.#nowMs + limitMs;
    if (await this.#run(endMs, condition)) return;
    throw this.#failureOf(
      new Error(`Timed out after ${limitMs} ms of virtual time waiting for ${what}`),
    );
  }

  /** Advances time until `promise` settles, and returns its result. */
  async finish<T>(promise: Promise<T>, limitMs = 60_000, what = "a promise"): Promise<T> {
    let settled = false;
    const mark = (): void => {
      settled = true;
    };
    promise.then(mark, mark);
    await this.runUntil(() => settled, limitMs, what);
    return promise;
  }

  /** Runs events until `condition` holds (returns true) or `endMs` is reached. */
  async #run(endMs: number, condition: () => boolean): Promise<boolean> {
    assert(!this.#running, "Simulation: already running: await the previous call");
    this.#running = true;
    const disarm = armTripwires((error) => this.fail(error));
    // An unhandled rejection would crash a real daemon, so it fails the run.
    const onUnhandled = (reason: unknown): void => this.fail(reason);
    process.on("unhandledRejection", onUnhandled);
    const onWarning = (warning: Error): void => {
      if (warning.name === "MaxListenersExceededWarning") this.fail(warning);
    };
    process.on("warning", onWarning);
    try {
      await settle();
      while (!this.#check(condition)) {
        const nextAtMs = this.#schedule.nextAtMs();
        if (nextAtMs === undefined || nextAtMs > endMs) {
          this.#nowMs = Math.max(this.#nowMs, endMs);
          return this.#check(condition);
        }
        this.#nowMs = Math.max(this.#nowMs, nextAtMs);
        this.trace.time(this.#nowMs);
        this.#schedule.take()?.run();
        await settle();
        for (const listener of this.#listeners) listener();
      }
      return true;
    } finally {
      process.off("unhandledRejection", onUnhandled);
      process.off("warning", onWarning);
      disarm();
      this.#running = false;
    }
  }

  #check(condition: () => boolean): boolean {
    if (this.#failure !== undefined) throw this.#failureOf(this.#failure);
    return condition();
  }

  #failureOf(cause: unknown): SimulationFailure {
    const at = `seed ${this.seed}, ${this.#nowMs.toFixed(3)} ms`;
    return new SimulationFailure(`${messageOf(cause)} (${at})\n${this.logBook.tail()}`, { cause });
  }
}
