/** Runtime error of a template. `executeTemplate` converts it to a `Result`. */
export class ExecutionError extends Error {
  override readonly name = "ExecutionError";
}

/** In characters. Enough to render a config of the maximum size that includes secrets. */
const DEFAULT_BUDGET = 8 << 20;
/** One step takes about as long as copying this many characters. */
const STEP_COST = 16;

/**
 * Limits the cost of one or more templates. Even a short template can nest loops over all labels or
 * double a string with every action.
 */
export class TemplateBudget {
  #remaining: number;
  readonly #sizes = new WeakMap<object, number>();

  constructor(work = DEFAULT_BUDGET) {
    this.#remaining = work;
  }

  /** Charges `work` characters. Throws when the budget is exhausted. */
  spend(work: number): void {
    this.#remaining -= work;
    if (this.#remaining >= 0) return;
    throw new ExecutionError(
      "the template is too expensive: it takes too many steps or too much text",
    );
  }

  steps(count: number): void {
    this.spend(count * STEP_COST);
  }

  /** Charges one step plus the full size of `value`. */
  read<T>(value: T): T {
    this.spend(STEP_COST + this.#sizeOf(value));
    return value;
  }

  #sizeOf(value: unknown): number {
    if (typeof value === "string") return value.length;
    if (typeof value !== "object" || value === null) return 0;
    const cached = this.#sizes.get(value);
    if (cached !== undefined) return cached;
    let size = 0;
    for (const [key, member] of Object.entries(value))
      size += key.length + 1 + this.#sizeOf(member);
    this.#sizes.set(value, size);
    return size;
  }
}
