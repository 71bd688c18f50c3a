import test from "ava";
import { POOL_ACTIVITIES, lockProblem } from "../../../src/manager/volumes/core/problems.ts";
import { makeVolumeHold } from "../../../src/model/generated/types.ts";

test("lockProblem: only a command's lock advises to interrupt the command", (t) => {
  const textOf = (activity: string): string => lockProblem("db", makeVolumeHold({ activity }));

  t.regex(textOf("exported"), /interrupt/);
  for (const activity of Object.values(POOL_ACTIVITIES)) t.notRegex(textOf(activity), /command/);
});
