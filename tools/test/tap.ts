export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export const NONE: Counts = { passed: 0, failed: 0, skipped: 0 };

export function add(a: Counts, b: Counts): Counts {
  return {
    passed: a.passed + b.passed,
    failed: a.failed + b.failed,
    skipped: a.skipped + b.skipped,
  };
}

/** Formats the last line of a test run. */
export function closingLine({ passed, failed, skipped }: Counts): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}

const RESULT = /^(not )?ok \d+ - (.*?)( # SKIP.*)?$/;

/** Parses one TAP line into display text and test counts. */
export function readTapLine(line: string): {
  readonly text: string | undefined;
  readonly counts: Counts;
} {
  const result = RESULT.exec(line);
  if (!result) {
    const noise = line === "TAP version 13" || /^1\.\.\d+$/.test(line) || line.startsWith("# ");
    return { text: noise || line === "" ? undefined : line, counts: NONE };
  }
  const [, failed, title = "", directive] = result;
  if (directive !== undefined)
    return { text: `  - ${title} (skipped)`, counts: { ...NONE, skipped: 1 } };
  if (failed) return { text: `  ✘ ${title}`, counts: { ...NONE, failed: 1 } };
  return { text: `  ✔ ${title}`, counts: { ...NONE, passed: 1 } };
}

/** Collects the truncated output of failed checks and tests for the final summary. */
export class Failures {
  static readonly #MAX_LINES = 40;
  /** Output of the last failed test, or of the check itself before its first test result. */
  #current: string[] | undefined = [];
  readonly #failed: string[][] = [];

  /** Records one output line. */
  read(text: string, { passed, failed, skipped }: Counts): void {
    if (passed + skipped > 0) this.#current = undefined;
    if (failed > 0) this.#failed.push((this.#current = []));
    if ((this.#current?.length ?? Infinity) < Failures.#MAX_LINES) this.#current?.push(text);
  }

  /** Marks the end of a check's output. */
  end(check: string, failed: boolean): void {
    const inside = this.#current;
    if (failed && inside !== undefined && !this.#failed.includes(inside))
      this.#failed.push([`  ✘ ${check}`, ...inside]);
    this.#current = [];
  }

  summary(): readonly string[] {
    return this.#failed.length === 0 ? [] : ["", "failures", ...this.#failed.flat()];
  }
}
