import type { Scene } from "./scene.ts";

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
  "virtual seconds": ({ cluster }) => Math.round(cluster.sim.nowMs / 1000),
};

function printed(pattern: RegExp): Counter {
  return ({ laptop }) => laptop.commands.filter(({ output }) => pattern.test(output)).length;
}
