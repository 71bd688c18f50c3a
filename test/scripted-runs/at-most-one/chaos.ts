import type { Prng } from "../../../src/base/prng.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import { runFaults, type FaultKind } from "../../simulator/faults.ts";
import type { SimRun } from "../../random-runs/run.ts";
import {
  forceUpdate,
  onRandomService,
  remove,
  setAvailability,
  type Workload,
} from "../../random-runs/workloads.ts";
import { SINGLE, watchWriters, withLabel, writerSpec, type WriterOptions } from "./writers.ts";
import { drawSizes } from "../../random-runs/sizes.ts";

/** A hung engine is left out: the manual names it as a limit. */
const FAULTS: readonly FaultKind[] = [
  ...(["split", "isolate", "isolate", "oneWay", "reset", "lossyLinks", "slowDisk"] as const),
  ...(["pause", "pause", "kill", "power", "wipeTasks", "stepWall", "engineDown"] as const),
  "containerEnds",
];
/** Faults must outlast the leases. */
const MEAN_REPAIR_MS = 25_000;
const FAULT_PHASE_MS = 45_000;
const CONVERGE_MS = 180_000;
/** Any two clocks differ by less than the 10 % that the manual allows. */
const MAX_DRIFT = 0.047;
const PATIENCES = ["0s", "5s", "8s", "20s"];

function drawOptions(name: string, prng: Prng): WriterOptions {
  return {
    replicas: name === SINGLE ? 1 : 3,
    patience: prng.pick(PATIENCES),
    graceMs: prng.pick([0, 2_000, 8_000]),
    command: prng.pick([["stubborn"], ["stubborn"], ["healthy", "3000"]]),
  };
}

const NAMES = [SINGLE, "shards"];

const WORKLOAD: Workload = [
  {
    name: "create",
    weight: 3,
    act: async (operator, prng): Promise<void> => {
      const name = prng.pick(NAMES);
      await operator.declare(writerSpec(name, drawOptions(name, prng)));
    },
  },
  {
    name: "change",
    weight: 1,
    act: onRandomService((operator, name, prng) =>
      operator.alter(name, () => writerSpec(name, drawOptions(name, prng))),
    ),
  },
  {
    name: "patience",
    weight: 2,
    act: onRandomService((operator, name, prng) =>
      operator.alter(name, (spec) => withLabel(spec, LABELS.patience.key, prng.pick(PATIENCES))),
    ),
  },
  {
    name: "scale",
    weight: 2,
    act: onRandomService((operator, name, prng) =>
      operator.scale(name, prng.pick(name === SINGLE ? [0, 1, 1] : [1, 2, 3])),
    ),
  },
  { name: "renew", weight: 2, act: forceUpdate },
  { name: "remove", weight: 1, act: remove },
  { name: "remove a task", weight: 1, act: (operator, prng) => operator.removeSomeTask(prng) },
  { name: "availability", weight: 2, act: setAvailability },
];

/** Runs at-most-one services under long faults and drifting clocks, and checks the engines. */
export async function atMostOneChaos(run: SimRun): Promise<void> {
  // A run with three managers takes several times as long.
  const size = run.seed % 4 === 0 ? { managers: 3, workers: 1 } : { managers: 1, workers: 2 };
  const cluster = await SimCluster.boot(run.seed, size);
  drawSizes(cluster.sim);
  const { sim, operator } = cluster;
  const prng = sim.fork("writers");
  watchWriters(cluster);
  driftClocks(cluster, prng);
  sim.logBook.onLine(({ fields }) => {
    if (String(fields.reason).includes("could not renew")) run.count("leases that ran out");
  });
  for (const name of NAMES)
    await sim.finish(operator.declare(writerSpec(name, drawOptions(name, prng))));

  const faultPhase = new AbortController();
  const client = operator.work(WORKLOAD, sim.fork("client"), 3_000, faultPhase.signal);
  const kinds = prng.shuffle(FAULTS).slice(0, 6);
  run.kinds = kinds;
  const mix = { kinds, meanGapMs: prng.pick([4_000, 10_000]), meanRepairMs: MEAN_REPAIR_MS };
  await runFaults(cluster, mix, FAULT_PHASE_MS, run);

  cluster.heal();
  faultPhase.abort();
  await sim.finish(client);
  await sim.finish(operator.activateAll(new AbortController().signal));
  await cluster.converge(CONVERGE_MS);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

/** Gives each host a clock of its own speed, for its watchdog and for each of its daemons. */
function driftClocks({ sim, machines }: SimCluster, prng: Prng): void {
  for (const { engine } of machines) engine.watchdog.rate = 1 + MAX_DRIFT * prng.pick([-1, 0, 1]);
  const drift = (): void => {
    for (const { process, engine } of machines) process?.clock.skew(engine.watchdog.rate);
    sim.schedule(1_000, drift);
  };
  drift();
}
