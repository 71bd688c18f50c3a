import { fork } from "node:child_process";
import { attempt, violationOf } from "./attempt.ts";
import { profileOf } from "./profiles.ts";
import { formatCounts } from "./report.ts";

/** Seeds from..from+count-1 of one profile. */
export interface SeedSweep {
  readonly profile: string;
  readonly from: number;
  readonly count: number;
  /** Stops early after this many failures. */
  readonly failures: number;
}

/** Message that a worker process sends after each seed. */
interface SeedResult {
  readonly seed: number;
  readonly counts: Readonly<Record<string, number>>;
  readonly violation?: string;
}

const PROGRESS_MS = 10_000;

/**
 * Runs the seeds in `jobs` processes and prints progress and total counts. Returns the failed seeds with their
 * violations.
 */
export async function runSweep(
  sweep: SeedSweep,
  jobs: number,
  report: (line: string) => void,
): Promise<readonly SeedResult[]> {
  const failed: SeedResult[] = [];
  const started = performance.now();
  const totals: Record<string, number> = {};
  let done = 0;
  const progress = (): void => {
    const seconds = (performance.now() - started) / 1000;
    const left = ((sweep.count - done) * seconds) / Math.max(1, done);
    report(
      `${done} of ${sweep.count} seeds in ${seconds.toFixed(0)} s, ` +
        `${failed.length} failed, about ${left.toFixed(0)} s to go`,
    );
  };
  const timer = setInterval(progress, PROGRESS_MS);
  const workers = Array.from({ length: jobs }, (_, job) => startWorker(sweep, job, jobs));
  const ended = workers.map((worker) => {
    worker.on("message", (message) => {
      const result = message as SeedResult; // Sent by `runSeedRange`.
      done++;
      for (const [name, count] of Object.entries(result.counts))
        totals[name] = (totals[name] ?? 0) + count;
      if (result.violation === undefined) return;
      failed.push(result);
      report(`seed ${result.seed}: ${result.violation}`);
      if (failed.length === sweep.failures) for (const one of workers) one.kill();
    });
    return new Promise<void>((resolve, reject) => {
      worker.on("exit", (code, signal) => {
        if (code === 0 || signal === "SIGTERM") resolve();
        else reject(new Error(`A worker ended with ${code ?? signal ?? "nothing"}`));
      });
    });
  });
  await Promise.all(ended).finally(() => clearInterval(timer));
  progress();
  report(formatCounts(totals));
  return failed;
}

function startWorker(
  { profile, from, count }: SeedSweep,
  job: number,
  jobs: number,
): ReturnType<typeof fork> {
  const last = from + count - 1;
  return fork(
    new URL("worker.js", import.meta.url),
    [profile, from + job, last, jobs].map(String),
    {
      // Simulations allocate many short-lived objects. A larger young generation saves 10 % of the
      // time.
      execArgv: ["--max-semi-space-size=64"],
    },
  );
}

/** Runs one worker process's share of the seeds. */
export async function runSeedRange(
  name: string,
  {
    first,
    last,
    stride,
  }: { readonly first: number; readonly last: number; readonly stride: number },
): Promise<void> {
  const profile = profileOf(name);
  for (let seed = first; seed <= last; seed += stride) {
    const { run, error } = await attempt(profile, { seed });
    const { counts } = run;
    const result: SeedResult =
      error === undefined ? { seed, counts } : { seed, counts, violation: violationOf(error) };
    process.send?.(result);
  }
}
