import type { FileResult } from "./file-results.ts";
import type { Step } from "./step.ts";
import { Failures, NONE, add, closingLine } from "./tap.ts";

export interface StepResult {
  readonly passed: boolean;
  /** False if the step failed outside its tests, for example with an uncaught exception. */
  readonly hasFailedTests: boolean;
  readonly output: readonly string[];
  readonly ms: number;
}

const SLOWEST_FILES = 10;
/** Lines of ava's output that repeat the results of the files. */
const AVA_NOISE =
  /^\s*($|- \[(todo|skip)\] |◌ |─$|\d+ tests? (passed|todo|skipped)$|⚠ Experiments)/;
const PASSED_TEST = /^\s*✔ /;
const TEST_LOG = /^ {4}/;

/** Prints results as they arrive, and the summary of a test run. */
export class Report {
  readonly #print: (line: string) => void;
  readonly #startMs = performance.now();
  readonly #files: FileResult[] = [];
  readonly #failures = new Failures();
  /** Those that failed outside their tests. */
  readonly #failedSteps: string[] = [];
  #counts = NONE;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  /** `isKept` marks the result of an earlier run. */
  addFile(result: FileResult, { isKept = false } = {}): void {
    const { file, counts, ms, unfinishedTitles } = result;
    this.#files.push(result);
    this.#counts = add(this.#counts, counts);
    const mark = counts.failed > 0 ? "✘" : counts.passed > 0 ? "✔" : "-";
    const numbers = Object.entries(counts).filter(([, count]) => count !== 0);
    const text = numbers.map(([outcome, count]) => `${String(count)} ${outcome}`).join(", ");
    this.#print(`${mark} ${file}: ${text} (${seconds(ms)}${isKept ? ", earlier" : ""})`);
    for (const title of unfinishedTitles) this.#fail(`did not finish: ${file}: ${title}`, []);
  }

  addStep({ name, kind }: Step, { passed, hasFailedTests, output, ms }: StepResult): void {
    const lines = output.filter((line) => !AVA_NOISE.test(line));
    if (!passed) {
      if (!hasFailedTests) this.#counts = add(this.#counts, { ...NONE, failed: 1 });
      if (!hasFailedTests) this.#failedSteps.push(name);
      this.#fail(name, withoutPassedTests(lines));
    } else if (kind === "static") {
      this.#counts = add(this.#counts, { ...NONE, passed: 1 });
      this.#print(`✔ ${name} (${seconds(ms)})`);
    } else if (kind === "end-to-end") {
      for (const line of lines) this.#print(line);
    }
  }

  /** Prints the summary. Returns true if the run passed. */
  finish({ allowSkips }: { readonly allowSkips: boolean }): boolean {
    const slowest = this.#files.toSorted((a, b) => b.ms - a.ms).slice(0, SLOWEST_FILES);
    this.#print(`\nslowest files of ${seconds(performance.now() - this.#startMs)} in all`);
    for (const { file, ms } of slowest) this.#print(`${seconds(ms).padStart(9)}  ${file}`);
    const sumMs = this.#files.reduce((sum, { ms }) => sum + ms, 0);
    this.#print(`${seconds(sumMs).padStart(9)}  sum of all files`);
    for (const line of this.#failures.summary()) this.#print(line);
    this.#print("");
    const { failed, skipped } = this.#counts;
    const files = this.#files.flatMap(({ file, counts }) => (counts.failed > 0 ? file : []));
    if (failed > 0) this.#print(`Failed: ${[...files, ...this.#failedSteps].join(", ")}`);
    if (skipped > 0) this.#print(`${allowSkips ? "" : "✘ --no-skips: "}${this.#skipLine()}`);
    this.#print(closingLine(this.#counts));
    return failed === 0 && (allowSkips || skipped === 0);
  }

  #fail(name: string, details: readonly string[]): void {
    this.#print(`✘ ${name}`);
    for (const line of details) {
      this.#print(line);
      this.#failures.read(line, NONE);
    }
    this.#failures.end(name, true);
  }

  /** Groups the skipped tests by the requirement at the end of their titles. */
  #skipLine(): string {
    const filesByNeed = new Map<string, string[]>();
    for (const { file, skippedTitles } of this.#files) {
      for (const title of skippedTitles) {
        const [, need = "a fix: they name no requirement"] =
          /\(skipped: needs (.*)\)$/.exec(title) ?? [];
        filesByNeed.set(need, [...(filesByNeed.get(need) ?? []), file]);
      }
    }
    const parts = [...filesByNeed].map(([need, files]) => {
      const names = new Set(files.map((file) => file.replace(/^test\/|(\.\w+)+\.ts$/g, "")));
      return `${files.length} in ${[...names].join(", ")} (needs ${need})`;
    });
    return `Skipped tests: ${parts.join("; ")}. Run the same command as root on Debian, with apt and npm access, to get them`;
  }
}

/** Their logs would push the failure out of the summary. */
function withoutPassedTests(lines: readonly string[]): readonly string[] {
  let hasPassed = false;
  return lines.filter((line) => {
    hasPassed = PASSED_TEST.test(line) || (hasPassed && TEST_LOG.test(line));
    return !hasPassed;
  });
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
