import type { Scene } from "./scene.ts";
import { defectOf } from "./site.ts";
import type { TrialRecord } from "./trials.ts";

type Counter = (scene: Scene) => number;

/** Evaluated at the end of a run. */
export const COUNTERS: Readonly<Record<string, Counter>> = {
  "data: orders confirmed": ({ orderCount }) => orderCount,
  "data: writes lost or undone": ({ ledgers }) => ledgers.flatMap(({ missing }) => missing).length,
  "data: volumes failed over": ({ ledgers, losses }) =>
    ledgers.flatMap((ledger) => losses.failoversOf(ledger)).length,
  "data: volumes rewound": ({ ledgers, losses }) =>
    ledgers.flatMap((ledger) => losses.undosOf(ledger)).length,
  "data: volumes rewound by a command that did not succeed": ({ ledgers, losses }) =>
    ledgers
      .flatMap((ledger) => losses.undosOf(ledger))
      .filter(({ command }) => command.status !== 0).length,
  "data: directories converted": ({ ledgers }) =>
    ledgers.filter(({ sources }) => sources.size > 1).length,
  "printed: a release's point": printed(/Took a point/),
  "printed: a volume is left out": printed(/no standby or history of/),
  "trials: passed": trials(({ phases }) => phases.has("passed")),
  "trials: ended early": trials(({ phases }) => phases.has("ended") && !phases.has("passed")),
  "trials: failed": trials(({ phases }) => phases.has("failed")),
  "trials: failed after the command": trials(({ hasFailedLate }) => hasFailedLate),
  "trials: failed without a defect": trials(
    ({ phases, before, tried }) =>
      phases.has("failed") && ![...before.values(), ...tried.values()].some(defectOf),
  ),
  "trials: failed with an orphan": trials(
    ({ phases, before, tried }) =>
      phases.has("failed") && [...tried.keys()].some((name) => !before.has(name)),
  ),
  "trials: several services returned": trials(({ trial }) => trial.returned.length > 1),
  "trials: a service stayed new": trials(({ trial }) => trial.verdict.join().includes(" new: ")),
  "virtual seconds": ({ cluster }) => Math.round(cluster.sim.nowMs / 1000),
};

function trials(matches: (record: TrialRecord) => boolean): Counter {
  return (scene) => scene.trials.all.filter(matches).length;
}

function printed(pattern: RegExp): Counter {
  return ({ laptop }) => laptop.commands.filter(({ output }) => pattern.test(output)).length;
}
