import type { RunPlan } from "./run.ts";

/** A run that once exposed a bug. */
export interface Regression extends RunPlan {
  readonly profile: string;
  /** Description of the bug. */
  readonly bug: string;
}

export const REGRESSIONS: readonly Regression[] = [
  {
    profile: "default",
    seed: 2_001_877,
    steps: 19,
    omit: ["containerEnds", ..."19,17,16,15,14,13,12,11,10,9,8,7,4,2,1".split(",")],
    bug: "a write that failed was read back, acknowledged, and lost with the power",
  },
  {
    profile: "roots",
    seed: 15,
    bug: "a node that was away for the end of one change of the root was left behind by the next",
  },
  {
    profile: "roots",
    seed: 126,
    bug: "a certificate renewed while its manager began was not shown by it",
  },
];
