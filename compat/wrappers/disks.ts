import { measureDisks } from "../../src/worker/engine/disks/measure.ts";
import { disksOf } from "../../src/model/disks/space.ts";
import type { nodeProblems } from "../../src/manager/board/problems/cluster-problems.ts";
import type { Capacity, Facts } from "../../src/manager/board/situation.ts";
import type { reportUsage } from "../../src/worker/usage/report-usage.ts";
import { mapArguments, withDefaults } from "../wrap.ts";

/** Released callers know only the disk of the state directory. */
export function wrapReportUsage(current: typeof reportUsage): typeof reportUsage {
  return mapArguments(current, (deps, ...rest) => [
    withDefaults(deps, {
      disks: () => measureDisks([{ use: "state", path: deps.stateDirectory }]),
    }),
    ...rest,
  ]);
}

export function wrapNodeProblems(current: typeof nodeProblems): typeof nodeProblems {
  return mapArguments(current, (situation, node) => {
    const given: Facts & { disk?(nodeId: string): Capacity | undefined } = situation.facts;
    const facts = withDefaults(given, { disks: (id) => disksOf({ disk: given.disk?.(id) }) });
    return [{ ...situation, facts }, node];
  });
}
