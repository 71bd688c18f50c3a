import { must } from "../../src/base/assert.ts";
import type { Prng } from "../../src/base/prng.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { addressOf } from "../simulator/node.ts";
import { countCoverage } from "../random-runs/coverage.ts";
import type { SimRun } from "../random-runs/run.ts";

const ELECTION_MS = 10_000;
const REPLACED_MS = 30_000;
const CONVERGE_MS = 90_000;

/**
 * Replaces a cluster with a forced one, then forces the archived log of an old manager. That log
 * lists tasks that the nodes have since stopped or removed, and lacks tasks that they now run.
 */
export async function forcedBack(run: SimRun): Promise<void> {
  const cluster = await SimCluster.boot(run.seed, { managers: 3, workers: 0 });
  const { sim, operator, network } = cluster;
  const prng = sim.fork("forced back");
  await sim.finish(operator.create("db", 1));
  await sim.finish(operator.create("web", 3));
  await cluster.converge(20_000);
  countCoverage(sim, run);
  const [newer, ...older] = prng.shuffle(cluster.machines) as [SimMachine, SimMachine, SimMachine];
  const isolateNewer = (): void =>
    network.links.partition([newer.name], [older[0].name, older[1].name]);

  isolateNewer();
  await force(cluster, newer, prng);
  network.links.heal();
  await untilWorkers(cluster, older);
  await pause(cluster, prng);

  isolateNewer();
  await force(cluster, older[0], prng);
  network.links.heal();
  await untilWorkers(cluster, [newer]);
  // Stands in for the leader's invitation, which needs real sockets (`runAdoption`).
  const invite = must(cluster.memberOf(older[1])?.addManager, `${older[1].name} has no agent`);
  invite(addressOf(older[0]));
  await cluster.converge(CONVERGE_MS);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

async function force(cluster: SimCluster, machine: SimMachine, prng: Prng): Promise<void> {
  await pause(cluster, prng);
  await cluster.force(machine);
  const leads = (): boolean => cluster.managerOf(machine)?.isNewClusterReady() === true;
  await cluster.sim.runUntil(leads, ELECTION_MS, `${machine.name} to lead a new cluster`);
  await pause(cluster, prng);
}

/** Short pauses catch tasks while they start or stop. */
function pause({ sim }: SimCluster, prng: Prng): Promise<void> {
  return sim.advance(prng.below(prng.pick([100, 2_000, 20_000])));
}

async function untilWorkers(cluster: SimCluster, machines: readonly SimMachine[]): Promise<void> {
  const isWorker = (machine: SimMachine): boolean => {
    const member = cluster.memberOf(machine);
    return member?.state.replacedLog !== undefined && member.hasSession && !member.hasManagerRole;
  };
  await cluster.sim.runUntil(() => machines.every(isWorker), REPLACED_MS, "replaced managers");
}
