/** One process of a test run. */
export interface Step {
  readonly name: string;
  /**
   * - `static`: a program that passes or fails as a whole.
   * - `unit`: ava with several files at a time.
   * - `group`: ava with one generated or long file, whose tests run one at a time.
   * - `end-to-end`: ava with one file.
   */
  readonly kind: "static" | "unit" | "group" | "end-to-end";
  /** A program in node_modules/.bin, and its arguments. */
  readonly command: readonly string[];
  /** Cores that the step keeps busy on average. With `Infinity`, nothing runs beside it. */
  readonly cores: number;
}
