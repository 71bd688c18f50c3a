import { Prng } from "../../src/base/prng.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { Churn } from "../simulator/churn.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { ALL_FAULTS, drawClimate, runFaults, type FaultKind } from "../simulator/faults.ts";
import { guideStranded } from "../simulator/stranded.ts";
import { countCoverage } from "../random-runs/coverage.ts";
import type { SimRun } from "../random-runs/run.ts";
import { GLOBAL, MIXED, type Workload } from "../random-runs/workloads.ts";
import { between, chance } from "../support/random.ts";
import { drawSizes } from "../random-runs/sizes.ts";

export interface ChaosOptions {
  readonly faults?: readonly FaultKind[];
  readonly workload?: Workload;
  /** Some machines may stay down after the faults end. */
  readonly losesMachines?: boolean;
  /** Nodes may lose every manager they know; the operator then reconnects them. */
  readonly strandsNodes?: boolean;
  /** Machines join, leave, are wiped and are removed during the faults. */
  readonly churns?: boolean;
  /** Installs extra checks. The returned function runs at the end. */
  readonly watch?: (cluster: SimCluster) => () => void;
}

const FAULT_PHASE_MS = 8_000;
const CHURN_MS = 12_000;
const CONVERGE_MS = 90_000;
const MAX_CLIENTS = 3;

/**
 * Runs a cluster under random faults. Checks safety throughout, and convergence after the faults
 * end.
 */
export async function chaos(run: SimRun, options: ChaosOptions = {}): Promise<void> {
  const { faults = ALL_FAULTS, workload = MIXED, losesMachines = true } = options;
  const prng = new Prng(run.seed);
  const limits = {
    snapshotInterval: prng.pick([10, 50, 10_000]),
    keptEntries: prng.pick([0, 5, 500]),
  };
  const cluster = await SimCluster.boot(run.seed, { limits });
  drawSizes(cluster.sim);
  const { sim, operator } = cluster;
  const finalCheck = options.watch?.(cluster);
  const faultMix = drawClimate(sim.fork("climate"), faults);
  countCoverage(sim, run);
  run.kinds = faultMix.kinds;

  const faultPhase = new AbortController();
  const meanGapMs = sim.prng.pick([200, 1000]);
  const clients = Array.from({ length: between(sim.prng, 1, MAX_CLIENTS) }, (_, index) =>
    operator.work(workload, sim.fork(`client ${index}`), meanGapMs, faultPhase.signal),
  );
  const churn = options.churns ? new Churn(cluster) : undefined;
  if (churn) {
    // Bypasses the operator's history, which checks the sizes of the workload's services.
    await sim.finish(operator.call(ControlService.CreateService, { spec: GLOBAL }));
    clients.push(churn.work(meanGapMs, faultPhase.signal));
  }
  await runFaults(cluster, faultMix, churn ? CHURN_MS : FAULT_PHASE_MS, run);

  cluster.heal(losesMachines ? pickSurvivors(cluster, sim.fork("core")) : cluster.machines);
  faultPhase.abort();
  await sim.finish(Promise.all(clients));
  await sim.finish(operator.activateAll(new AbortController().signal));
  await churn?.settle();
  if (options.strandsNodes) await guideStranded(cluster);
  await cluster.converge(CONVERGE_MS);
  finalCheck?.();
  run.count("requests", operator.history.size);
  run.count("commits", cluster.history.lastVersion);
  run.count("terms with a leader", cluster.leaders.termCount);
  if (churn) run.count("joins, leaves and wipes", churn.count);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

/**
 * Picks the survivors: all machines in half of the runs, otherwise a majority of the managers and a
 * random subset of the workers.
 */
function pickSurvivors({ machines }: SimCluster, prng: Prng): readonly SimMachine[] {
  if (chance(prng, 0.5)) return machines;
  const managers = prng.shuffle(machines.filter(({ name }) => name.startsWith("m")));
  const workers = prng.shuffle(machines.filter(({ name }) => name.startsWith("w")));
  return [...managers.slice(0, between(prng, 2, 3)), ...workers.slice(0, between(prng, 0, 3))];
}
