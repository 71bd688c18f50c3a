/** Parameters that fully determine a run of a profile. */
export interface RunPlan {
  readonly seed: number;
  /** Maximum number of steps in the fault phase. Unlimited by default. */
  readonly steps?: number;
  /** Fault kinds and step numbers to skip. The other steps are unaffected. */
  readonly omit?: readonly string[];
}

/** The plan and the statistics of one run. */
export class SimRun {
  readonly plan: RunPlan;
  /** The kinds of faults that the seed drew. */
  kinds: readonly string[] = [];
  /** Event counts by name. */
  readonly counts: Record<string, number> = {};
  /** 64-bit hash of the trace. */
  fingerprint = "";
  readonly #events: string[] = [];
  readonly #omit: ReadonlySet<string>;
  #steps = 0;

  constructor(plan: RunPlan) {
    this.plan = plan;
    this.#omit = new Set(plan.omit);
  }

  get seed(): number {
    return this.plan.seed;
  }

  /** Number of steps so far, including skipped ones. */
  get steps(): number {
    return this.#steps;
  }

  /** Injected faults, each with its step number. */
  get events(): readonly string[] {
    return this.#events;
  }

  /** The number of the next step, or undefined when the plan ends here. */
  nextStep(): number | undefined {
    return this.#steps < (this.plan.steps ?? Infinity) ? ++this.#steps : undefined;
  }

  /** Returns false if the plan omits this step or fault kind. */
  allows(step: number, kind: string): boolean {
    return !this.#omit.has(kind) && !this.#omit.has(String(step));
  }

  /** Records an injected fault. */
  happened(step: number, atMs: number, what: string): void {
    this.#events.push(`#${step} at ${atMs.toFixed(1)} ms: ${what}`);
  }

  count(what: string, by = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + by;
  }
}
