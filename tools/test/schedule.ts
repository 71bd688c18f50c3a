import type { Step } from "./step.ts";

/** Rigs share the kernel's locks and tables, so more cores do not make room for more rigs. */
const MAX_RIGS = 2;

/** Runs all steps. Whenever cores become free, it starts the earliest steps that fit. */
export async function runSteps(
  steps: readonly Step[],
  cores: number,
  run: (step: Step) => Promise<void>,
): Promise<void> {
  const waiting = new Set(steps);
  const running = new Map<Step, Promise<void>>();
  while (waiting.size + running.size > 0) {
    for (const step of waiting) {
      if (!fits([...running.keys(), step], cores)) continue;
      waiting.delete(step);
      running.set(
        step,
        run(step).finally(() => running.delete(step)),
      );
    }
    await Promise.race(running.values());
  }
}

function fits(steps: readonly Step[], cores: number): boolean {
  if (steps.length === 1) return true;
  const rigs = steps.filter(({ kind }) => kind === "end-to-end").length;
  return rigs <= MAX_RIGS && steps.reduce((sum, step) => sum + step.cores, 0) <= cores;
}
