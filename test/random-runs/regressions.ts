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
    bug: "a failed write was read back and acknowledged, then lost in a power cut",
  },
  {
    profile: "roots",
    seed: 15,
    bug: "a node that missed the end of one root rotation was locked out by the next",
  },
  {
    profile: "roots",
    seed: 126,
    bug: "a manager did not use a certificate that was renewed during its startup",
  },
  {
    profile: "mixed",
    seed: 153,
    bug: "the end of a term during a drain's copy reached the target node as an internal error",
  },
  {
    profile: "mixed",
    seed: 193,
    bug: "a replacement that an update had outdated started beside its task, whose node had returned",
  },
  {
    profile: "forced-back",
    seed: 87803777,
    bug: "the checker missed an assignment that a forced cluster committed as it started",
  },
];
