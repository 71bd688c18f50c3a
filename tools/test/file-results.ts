import { relative } from "node:path";
import { NONE, add, type Counts } from "./tap.ts";

/** An event of ava, as forwarded by ava.config.js. */
export interface AvaEvent {
  readonly type: string;
  readonly testFile: string;
  readonly title?: string;
  readonly skip?: boolean;
  readonly todo?: boolean;
  readonly duration?: number;
}

export interface FileResult {
  /** Path of the source file. */
  readonly file: string;
  readonly counts: Counts;
  readonly ms: number;
  readonly skippedTitles: readonly string[];
  /** Tests that hung, or were running when their worker crashed. */
  readonly unfinishedTitles: readonly string[];
}

interface TestRecord {
  readonly file: string;
  outcome: keyof Counts | "pending";
  ms: number;
}

interface WorkerRecord {
  readonly startMs: number;
  /** The file that is declaring tests. It changes only in a group. */
  file: string;
  readonly fileOfTitle: Map<string, string>;
  /** In the order of execution. */
  readonly tests: Map<string, TestRecord>;
}

/** Turns the events of one ava process into a result for each test file. */
export class FileResults {
  readonly #workers = new Map<string, WorkerRecord>();
  readonly #isSerial: boolean;

  constructor({ isSerial }: { readonly isSerial: boolean }) {
    this.#isSerial = isSerial;
  }

  read({ type, testFile, title = "", skip, todo, duration = 0 }: AvaEvent, nowMs: number): void {
    const worker = this.#workers.get(testFile) ?? this.#addWorker(testFile, nowMs);
    const test = worker.tests.get(title);
    if (type === "declared-test") {
      if (todo === true) worker.file = title;
      else worker.fileOfTitle.set(title, worker.file);
    } else if (type === "selected-test" && todo !== true) {
      const file = worker.fileOfTitle.get(title) ?? testFile;
      worker.tests.set(title, { file, outcome: skip === true ? "skipped" : "pending", ms: 0 });
    } else if (test && (type === "test-passed" || type === "test-failed")) {
      test.outcome = type === "test-passed" ? "passed" : "failed";
      // The durations of concurrent tests overlap, so each one reports the time since the start.
      test.ms = this.#isSerial ? duration : nowMs - worker.startMs;
    }
  }

  /** Removes and returns the results of one worker, or of all. */
  take(testFile?: string): readonly FileResult[] {
    return [...this.#workers].flatMap(([key, worker]) => {
      if (testFile !== undefined && key !== testFile) return [];
      this.#workers.delete(key);
      return this.#resultsOf([...worker.tests]);
    });
  }

  #addWorker(file: string, startMs: number): WorkerRecord {
    const worker = { startMs, file, fileOfTitle: new Map(), tests: new Map() };
    this.#workers.set(file, worker);
    return worker;
  }

  #resultsOf(tests: readonly (readonly [string, TestRecord])[]): readonly FileResult[] {
    const pending = tests.filter(([, { outcome }]) => outcome === "pending");
    // Serial tests after the first pending one never started.
    const unfinished = this.#isSerial ? pending.slice(0, 1) : pending;
    return [...new Set(tests.map(([, { file }]) => file))].map((file) => {
      const own = tests.filter(([, test]) => test.file === file);
      const times = own.map(([, { ms }]) => ms);
      return {
        file: relative(".", file).replace(/^build\/(.*)\.js$/, "$1.ts"),
        counts: own
          .map(([, { outcome }]) => ({ ...NONE, [outcome === "pending" ? "failed" : outcome]: 1 }))
          .reduce(add),
        ms: this.#isSerial ? times.reduce((sum, ms) => sum + ms) : Math.max(...times),
        skippedTitles: own.filter(([, test]) => test.outcome === "skipped").map(([title]) => title),
        unfinishedTitles: own.filter((each) => unfinished.includes(each)).map(([title]) => title),
      };
    });
  }
}
