import { attempt, type Outcome } from "./attempt.ts";
import type { Profile } from "./profiles.ts";
import type { RunPlan } from "./run.ts";

/**
 * Minimizes a failing run in at most `budget` runs: bisects the number of steps, then omits fault
 * kinds, then single steps.
 */
export async function shrink(profile: Profile, failed: Outcome, budget: number): Promise<Outcome> {
  let best = failed;
  let left = budget;
  const fails = async (plan: RunPlan): Promise<boolean> => {
    if (left === 0) return false;
    left--;
    const outcome = await attempt(profile, plan);
    if (outcome.error === undefined) return false;
    best = outcome;
    return true;
  };

  let [passes, enough] = [-1, failed.run.steps];
  while (passes + 1 < enough && left > 0) {
    const steps = (passes + enough) >> 1;
    if (steps === passes) break;
    if (await fails({ ...best.run.plan, steps })) enough = steps;
    else passes = steps;
  }
  for (const candidate of [...best.run.kinds, ...stepsOf(best)]) {
    const { plan } = best.run;
    await fails({ ...plan, omit: [...(plan.omit ?? []), candidate] });
  }
  return best;
}

/** Lists the steps that injected a fault, newest first. */
function stepsOf({ run }: Outcome): readonly string[] {
  return run.events.map((event) => /^#(\d+)/.exec(event)?.[1] ?? "").reverse();
}
