/** A template that cannot be carried out on its value; caught where execution begins. */
export class ExecutionError extends Error {
  override readonly name = "ExecutionError";
}

/** Output, inputs and steps of a template: enough for a config of the largest size that includes secrets. */
const DEFAULT_BUDGET = 8 << 20;
/** One step takes about as long as copying this many characters. */
const STEP_COST = 16;

/**
 * Limits what templates may cost: a short one can loop over all labels of a service many times, or double
 * a text with every action. One budget may be shared by several templates.
 */
export class TemplateBudget {
  #remaining: number;
  readonly #sizes = new WeakMap<object, number>();

  constructor(work = DEFAULT_BUDGET) {
    this.#remaining = work;
  }

  /** Charges `work` characters, or throws. */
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

  /** Charges a step that reads `value`, which may look at all of it. */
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
