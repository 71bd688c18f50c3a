import type { Step } from "./step.ts";

/** Rigs share the kernel's locks and tables, so more cores do not make room for more rigs. */
export const MAX_RIGS = 2;

export interface Capacity {
  readonly cores: number;
  /** End-to-end files at a time. */
  readonly rigs: number;
}

export function parseRigs(text: string): number {
  const rigs = Number(text);
  if (Number.isInteger(rigs) && rigs >= 1 && rigs <= MAX_RIGS) return rigs;
  throw new Error(`Invalid --rigs "${text}": use a number from 1 to ${MAX_RIGS}`);
}

/** Runs all steps. Whenever cores become free, it starts the earliest steps that fit. */
export async function runSteps(
  steps: readonly Step[],
  capacity: Capacity,
  run: (step: Step) => Promise<void>,
): Promise<void> {
  const waiting = new Set(steps);
  const running = new Map<Step, Promise<void>>();
  while (waiting.size + running.size > 0) {
    for (const step of waiting) {
      if (!fits([...running.keys(), step], capacity)) continue;
      waiting.delete(step);
      running.set(
        step,
        run(step).finally(() => running.delete(step)),
      );
    }
    await Promise.race(running.values());
  }
}

function fits(steps: readonly Step[], capacity: Capacity): boolean {
  if (steps.length === 1) return true;
  const rigs = steps.filter(({ kind }) => kind === "end-to-end").length;
  const cores = steps.reduce((sum, step) => sum + step.cores, 0);
  return rigs <= capacity.rigs && cores <= capacity.cores;
}
