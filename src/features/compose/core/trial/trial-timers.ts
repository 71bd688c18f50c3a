/** Times the conditions of a trial. Each judgement gets a new instance, which drops the keys that it does not read. */
export class TrialTimers {
  readonly #release: number;
  readonly #nowMs: number;
  readonly #stepMs: number;
  readonly #earlierMs: ReadonlyMap<string, number> | undefined;
  readonly #valuesMs = new Map<string, number>();

  constructor(release: number, nowMs: number, earlier: TrialTimers | undefined) {
    const isSame = earlier !== undefined && earlier.#release === release;
    this.#release = release;
    this.#nowMs = nowMs;
    this.#stepMs = isSame ? nowMs - earlier.#nowMs : 0;
    this.#earlierMs = isSame ? earlier.#valuesMs : undefined;
  }

  /** Returns for how long `holds` has been true, or -1. If `holds` is undefined, its last value counts. */
  lastedMs(key: string, holds: boolean | undefined): number {
    return (holds ?? this.#earlierMs?.has(key)) ? this.totalMs(key, true) : -1;
  }

  /** Returns the sum of the times in which `holds` was true. */
  totalMs(key: string, holds: boolean): number {
    const earlierMs = this.#earlierMs?.get(key);
    const ms = earlierMs === undefined ? 0 : earlierMs + (holds ? this.#stepMs : 0);
    this.#valuesMs.set(key, ms);
    return ms;
  }
}
