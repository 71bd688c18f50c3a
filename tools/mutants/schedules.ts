import { inModule, type Mutant } from "./mutant.ts";

const TESTS = ["schedules.sim", "schedules-chaos.sim"].map(
  (name) => `manager/leader/automation/${name}`,
);

/** Bugs that repeat, lose or overlap the runs of a scheduled job. */
export const SCHEDULE_MUTANTS: readonly Mutant[] = inModule(
  "manager/orchestrator/schedules/next-step",
  [
    {
      name: "only the last scheduled time is remembered",
      bug: "A clock that goes back repeats earlier runs.",
      find: "withSpan(history.handled, untilMs, scheduledMs)",
      replace: "withSpan([], scheduledMs)",
    },
    {
      name: "missed times count as handled",
      bug: "A clock that was ahead stops the job until the real time has caught up.",
      find: "withSpan(history.handled, canCatchUp ?",
      replace: "withSpan(history.handled, firstMs, canCatchUp ?",
    },
    {
      name: "no catch-up",
      bug: "A new leader drops a run that is still within its window.",
      find: "Math.max(catchUpMs, MIN_CATCH_UP_MS)",
      replace: "MIN_CATCH_UP_MS",
    },
  ],
  TESTS,
);
