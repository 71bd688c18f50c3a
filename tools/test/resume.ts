import type { KeptResults, StepOutcome } from "./kept-results.ts";
import type { Report } from "./report.ts";
import type { Step } from "./step.ts";

/** Adds the steps that have passed earlier to the report. Returns the others. */
export function remainingSteps(
  steps: readonly Step[],
  results: KeptResults,
  report: Report,
): readonly Step[] {
  return steps.filter((step) => {
    const files = results.passed(step);
    for (const file of files ?? []) report.addFile(file, { isKept: true });
    return files === undefined;
  });
}

/** Runs a step and keeps its outcome, unless `signal` has interrupted it. */
export async function runAndKeep(
  step: Step,
  results: KeptResults,
  run: () => Promise<StepOutcome>,
  signal: AbortSignal,
): Promise<void> {
  results.forget(step);
  const outcome = await run();
  if (!signal.aborted) results.keep(step, outcome);
}
