import { assert } from "../../../src/base/assert.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { standbyStatusOf } from "../../../src/manager/volumes/core/standby.ts";
import { STANDBYS, VOLUME_HOMES, volumeView } from "../../../src/manager/volumes/volume-records.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import type { SimRun } from "../../random-runs/run.ts";
import { forceUpdate, setAvailability, type Workload } from "../../random-runs/workloads.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import { runFaults, type FaultKind } from "../../simulator/faults.ts";
import type { Operator } from "../../simulator/operator.ts";
import { Ledger, VOLUMES, databaseSpec } from "./ledger.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { standbyGroups } from "../../../src/features/standby/core/groups.ts";
import { guardsPoints } from "../../../src/manager/volumes/core/history.ts";
import { ALL_SIZES, drawSizes } from "../../random-runs/sizes.ts";

/** Leaves out a hung engine, which leases cannot stop, and clock faults, which shift the reported instant. */
const FAULTS: readonly FaultKind[] = [
  ...(["split", "isolate", "isolate", "oneWay", "reset", "lossyLinks", "slowDisk"] as const),
  ...(["pause", "kill", "power", "power", "engineDown", "containerEnds"] as const),
];
/** Faults must outlast the leases. */
const MEAN_REPAIR_MS = 45_000;
const FAULT_PHASE_MS = 80_000;
const SETTLE_MS = 30_000;
const CONVERGE_MS = 400_000;

/** Half of the commands are interrupted by their client, at any step. */
async function move(operator: Operator, prng: Prng): Promise<void> {
  const nodeId = prng.pick(["", "", "", ...(await operator.nodeIds())]);
  const request = { name: prng.pick(VOLUMES), nodeId, replace: false };
  await operator.read(VolumesService.Move, request, prng.pick([prng.below(15_000), 40_000]));
}

const WORKLOAD: Workload = [
  { name: "move", weight: 4, act: move },
  {
    name: "failover",
    weight: 3,
    act: async (operator) => {
      await operator.call(VolumesService.FailOver, { name: "data" });
    },
  },
  {
    name: "change the mode",
    weight: 1,
    act: (operator, prng) =>
      operator.alter("db", () => databaseSpec(prng.pick(["auto", "manual", undefined]))),
  },
  {
    name: "add a volume",
    weight: 1,
    act: (operator) =>
      operator.alter("db", (spec) => ({
        ...spec,
        task: databaseSpec(undefined, [...VOLUMES, "extra"]).task,
      })),
  },
  { name: "renew", weight: 1, act: forceUpdate },
  { name: "availability", weight: 1, act: setAvailability },
];

/** Runs a database with a standby under long faults. `Ledger` checks its data at every start. */
export async function standbyChaos(run: SimRun): Promise<void> {
  // A run with three managers takes several times as long.
  const size = run.seed % 8 === 0 ? { managers: 3, workers: 0 } : { managers: 1, workers: 2 };
  const cluster = await SimCluster.boot(run.seed, size);
  drawSizes(cluster.sim, ALL_SIZES);
  const { sim, operator } = cluster;
  const prng = sim.fork("standby");
  const ledger = new Ledger(cluster);
  const where = size.workers > 0 ? ["node.role==worker"] : [];
  await sim.finish(
    operator.declare(
      databaseSpec(prng.pick(["auto", "auto", "auto", "manual", undefined]), VOLUMES, where),
    ),
  );
  await sim.advance(prng.below(15_000));

  const faultPhase = new AbortController();
  const client = operator.work(
    WORKLOAD,
    sim.fork("client"),
    prng.pick([5_000, 30_000]),
    faultPhase.signal,
  );
  const kinds = prng.shuffle(FAULTS).slice(0, 5);
  run.kinds = kinds;
  await runFaults(
    cluster,
    { kinds, meanGapMs: prng.pick([10_000, 25_000]), meanRepairMs: MEAN_REPAIR_MS },
    FAULT_PHASE_MS,
    run,
  );

  cluster.heal();
  faultPhase.abort();
  await sim.finish(client);
  await sim.finish(operator.activateAll(new AbortController().signal));
  await gatherVolumes(cluster);
  await cluster.converge(CONVERGE_MS);
  const endMs = sim.nowMs + CONVERGE_MS;
  while (standbyProblem(cluster) !== undefined) {
    if (sim.nowMs > endMs) sim.fail(new Error(`Not settled: ${standbyProblem(cluster)}`));
    await sim.advance(1000);
  }
  await cluster.converge(CONVERGE_MS);
  ledger.checkNothingOverwritten();
  assert(
    cluster.machines.some(({ engine }) => engine.running.length > 0),
    "db does not run",
  );
  run.count("failovers", ledger.failovers.length);
  run.count("failovers that lost writes", ledger.losses.length);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

/** The volume "extra" stays behind if the database moves while it does not mount it. Follows the advice for that. */
async function gatherVolumes(cluster: SimCluster): Promise<void> {
  const { sim, operator } = cluster;
  const homeOf = (name: string): string | undefined =>
    cluster.leader && cluster.view((tx) => VOLUME_HOMES.get(tx, name)?.nodeId);
  await sim.advance(SETTLE_MS);
  const nodeId = homeOf("data");
  const extraId = homeOf("extra");
  if (nodeId === undefined || extraId === undefined || extraId === nodeId) return;
  const request = { name: "extra", nodeId, replace: true };
  // If the move was needed, its failure shows when the cluster does not converge.
  await sim.finish(operator.read(VolumesService.Move, request, CONVERGE_MS).catch(() => undefined));
}

/** Describes the difference from one current standby, or from none if it was turned off. Points keep their pool. */
function standbyProblem(cluster: SimCluster): string | undefined {
  if (!cluster.leader) return "no leader";
  const copies = cluster.machines.flatMap(({ name, engine }) =>
    [...engine.pools.byId.values()].flatMap(({ hasVolumes, snapshots }) =>
      !hasVolumes && snapshots.size > 0 ? name : [],
    ),
  );
  return cluster.view((tx) => {
    const services = tx.services.all();
    const isOn = LABELS.standby.isSet(tx.services.byName("db")?.spec.annotations.labels);
    const hasPoints = guardsPoints(volumeView(tx), { names: VOLUMES, services });
    const state = isOn ? "current" : hasPoints ? "local" : undefined;
    // A volume that the service no longer mounts may have a standby of its own.
    const records = standbyGroups(volumeView(tx)).flatMap(({ record }) => record ?? []);
    const statuses = VOLUMES.map((name) => standbyStatusOf(volumeView(tx), name));
    if (statuses.some((each) => each?.state !== state)) return JSON.stringify(statuses);
    if (STANDBYS.keys(tx).length !== records.length) return `${STANDBYS.keys(tx).length} records`;
    const standbys = records.filter(({ mode }) => mode !== "history");
    return copies.length === standbys.length ? undefined : `copies on ${copies.join(", ")}`;
  });
}
