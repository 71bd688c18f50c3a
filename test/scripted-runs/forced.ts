import {
  NodeRole,
  makeAnnotations,
  makeConfigSpec,
  makeCreateConfigRequest,
  makeGetNodeRequest,
  makeListConfigsRequest,
  makeRemoveNodeRequest,
  makeUpdateNodeRequest,
} from "../../src/model/generated/types.ts";
import { messageOf } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import { assert, must } from "../../src/base/assert.ts";
import { epochOf } from "../../src/raft/core/epoch.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { guideStranded } from "../simulator/stranded.ts";
import { countCoverage } from "../random-runs/coverage.ts";
import type { SimRun } from "../random-runs/run.ts";
import { between, chance } from "../support/random.ts";

const ELECTION_MS = 10_000;
const ROLE_CHANGE_MS = 60_000;
const REPLACED_MS = 30_000;
const CONVERGE_MS = 90_000;

/**
 * Forces a new cluster on one or two isolated managers, while the others may keep their quorum.
 * Both sides may then replace managers. After all links are restored in random order, exactly one
 * cluster must remain, with only its own writes.
 */
export async function forcedClusters(run: SimRun): Promise<void> {
  const cluster = await SimCluster.boot(run.seed, { managers: 3, workers: 2 });
  const { sim, operator, network } = cluster;
  const prng = sim.fork("forced clusters");
  await sim.finish(operator.create("web", between(prng, 1, 4)));
  await cluster.converge(20_000);
  const managers = cluster.machines.filter(({ name }) => name.startsWith("m"));
  const forcing = prng.shuffle(managers).slice(0, between(prng, 1, 2));
  countCoverage(sim, run);
  run.kinds = forcing.map(({ name }) => `force ${name}`);

  const { links } = network;
  const pairs = pairsOf(cluster.machines);
  const workers = cluster.machines.filter((machine) => !managers.includes(machine));
  // If two managers force a cluster, they are also isolated from each other.
  const isolatedWorkers = forcing.length === 1 ? workers.filter(() => chance(prng, 0.5)) : [];
  for (const [one, other] of pairs) {
    const isForced = [one, other].some((machine) => forcing.includes(machine));
    const isTogether = [one, other].every(
      (each) => forcing.includes(each) || isolatedWorkers.includes(each),
    );
    const isApart = isForced || isolatedWorkers.includes(one) !== isolatedWorkers.includes(other);
    if (isApart && !(isTogether && forcing.length === 1)) links.partition([one.name], [other.name]);
  }
  if (forcing.length === 1) await maybeEvict(cluster, forcing[0]!, prng);
  for (const machine of forcing) {
    await sim.advance(prng.below(3000));
    await cluster.force(machine);
    await sim.runUntil(
      () => cluster.managerOf(machine)?.isNewClusterReady() === true,
      ELECTION_MS,
      `${machine.name} to lead a new cluster`,
    );
    await write(cluster, machine);
  }
  const winner = must(cluster.leader, "no leader");
  const epoch = epochIn(cluster, winner);
  const lost: SimMachine[] = [];
  if (forcing.length === 1) {
    const newer = [winner, ...isolatedWorkers];
    const older = cluster.machines.filter((machine) => !newer.includes(machine));
    for (const side of prng.shuffle([newer, older])) {
      lost.push(...(await replaceManagers(cluster, side, run, prng)));
    }
  }
  const replaced = cluster.machines.filter(
    (machine) => cluster.managerOf(machine) && epochIn(cluster, machine) !== epoch,
  );

  let step = run.nextStep();
  for (const [one, other] of prng.shuffle(pairs)) {
    if (step === undefined) break;
    links.reconnect(one.name, other.name);
    run.happened(step, sim.nowMs, `reconnect ${one.name} ${other.name}`);
    await sim.advance(prng.pick([0, 50, 1000, 5000]));
    step = run.nextStep();
  }
  links.heal();
  await sim.runUntil(
    () =>
      cluster.leader !== undefined &&
      cluster.machines.every(
        (machine) => !cluster.managerOf(machine) || epochIn(cluster, machine) === epoch,
      ),
    REPLACED_MS,
    "one cluster to remain",
  );
  await sim.runUntil(
    () => replaced.every((machine) => cluster.memberOf(machine)?.state.replacedLog !== undefined),
    REPLACED_MS,
    "the logs of all replaced managers to be kept",
  );
  for (const machine of lost) machine.start();
  await guideStranded(cluster);
  await cluster.converge(CONVERGE_MS);
  const { configs } = await sim.finish(
    controlOf(cluster, must(cluster.leader, "no leader")).unary(
      ControlService.ListConfigs,
      makeListConfigsRequest(),
      callOptions(),
    ),
  );
  const names = configs.map(({ spec }) => spec?.annotations?.name).join();
  assert(names === `written-on-${winner.name}`, `The remaining cluster has the configs ${names}`);
  run.count("forced clusters", forcing.length);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

/** The majority may demote or remove the isolated manager, and then never contacts it again. */
async function maybeEvict(cluster: SimCluster, isolated: SimMachine, prng: Prng): Promise<void> {
  const action = prng.pick(["not", "demote", "remove"] as const);
  if (action === "not") return;
  const others = cluster.machines.filter((machine) => machine !== isolated);
  await changeRole(cluster, others, isolated, NodeRole.WORKER);
  if (action === "remove") await removeNode(cluster, others, isolated);
}

/**
 * Randomly changes the managers on one side of the partition: promotes its workers, then demotes or
 * kills one former manager, or demotes all of them. Returns the killed machines.
 */
async function replaceManagers(
  cluster: SimCluster,
  side: readonly SimMachine[],
  run: SimRun,
  prng: Prng,
): Promise<readonly SimMachine[]> {
  const before = side.filter((machine) => cluster.managerOf(machine));
  const promoted = side.filter((machine) => !before.includes(machine));
  const action = prng.pick(["not", "promote", "demote", "lose", "replace"] as const);
  if (action === "not" || promoted.length === 0) return [];
  const kinds = [`${action} among ${side.map(({ name }) => name).join(" ")}`];
  run.kinds = [...run.kinds, ...kinds];
  for (const machine of promoted) await changeRole(cluster, side, machine, NodeRole.MANAGER);
  const victim = prng.pick(before);
  // Two voters tolerate no failure.
  if (action === "lose" && side.length > 2) {
    victim.kill();
    return [victim];
  }
  if (action === "promote") return [];
  for (const machine of action === "replace" ? before : [victim]) {
    try {
      await changeRole(cluster, side, machine, NodeRole.WORKER);
    } catch (error) {
      // Unreachable managers may still count as members, so the last demotions can be refused.
      if (messageOf(error).includes("loss of quorum")) break;
      throw error;
    }
    const hasStopped = (): boolean => cluster.managerOf(machine) === undefined;
    await cluster.sim.runUntil(hasStopped, ROLE_CHANGE_MS, `${machine.name} to be a worker`);
  }
  return [];
}

/** Promotes or demotes a node through the leader of `side`, and waits for the membership change. */
async function changeRole(
  cluster: SimCluster,
  side: readonly SimMachine[],
  machine: SimMachine,
  desiredRole: NodeRole,
): Promise<void> {
  const { sim } = cluster;
  const nodeId = cluster.nodeIdOf(machine);
  const control = controlOf(cluster, await leaderAmong(cluster, side));
  const change = async (): Promise<void> => {
    const { node } = await control.unary(
      ControlService.GetNode,
      makeGetNodeRequest({ nodeId }),
      callOptions(),
    );
    const spec = { ...must(node?.spec, "the node has no spec"), desiredRole };
    const request = makeUpdateNodeRequest({ nodeId, nodeVersion: node?.meta?.version, spec });
    await control.unary(ControlService.UpdateNode, request, callOptions());
  };
  await sim.finish(change());
  const votes = (): boolean | undefined =>
    side
      .map((each) => cluster.managerOf(each)?.status())
      .find((status) => status?.leading)
      ?.members.some((member) => member.nodeId === nodeId && !member.learner);
  const shouldVote = desiredRole === NodeRole.MANAGER;
  await sim.runUntil(
    () => votes() === shouldVote,
    ROLE_CHANGE_MS,
    `the new role of ${machine.name}`,
  );
}

async function removeNode(
  cluster: SimCluster,
  side: readonly SimMachine[],
  machine: SimMachine,
): Promise<void> {
  const removal = makeRemoveNodeRequest({ nodeId: cluster.nodeIdOf(machine), force: true });
  const control = controlOf(cluster, await leaderAmong(cluster, side));
  await cluster.sim.finish(control.unary(ControlService.RemoveNode, removal, callOptions()));
}

async function leaderAmong(cluster: SimCluster, side: readonly SimMachine[]): Promise<SimMachine> {
  const leader = (): SimMachine | undefined =>
    side.find((machine) => cluster.managerOf(machine)?.status().leading === true);
  await cluster.sim.runUntil(() => leader() !== undefined, ELECTION_MS, "a leader");
  return leader()!;
}

const epochIn = (cluster: SimCluster, machine: SimMachine): number =>
  epochOf(cluster.managerOf(machine)?.status().term ?? 0);

/** Creates a config that exists only in this machine's cluster. */
async function write(cluster: SimCluster, machine: SimMachine): Promise<void> {
  const annotations = makeAnnotations({ name: `written-on-${machine.name}` });
  const spec = makeConfigSpec({ annotations, data: new Uint8Array([1]) });
  const request = makeCreateConfigRequest({ spec });
  await cluster.sim.finish(
    controlOf(cluster, machine).unary(ControlService.CreateConfig, request, callOptions()),
  );
}

function controlOf(
  cluster: SimCluster,
  machine: SimMachine,
): ReturnType<NonNullable<ReturnType<SimCluster["managerOf"]>>["control"]> {
  return must(cluster.managerOf(machine), `${machine.name} is not a manager`).control();
}

const callOptions = (): { readonly signal: AbortSignal } => ({
  signal: new AbortController().signal,
});

function pairsOf(machines: readonly SimMachine[]): readonly (readonly [SimMachine, SimMachine])[] {
  return machines.flatMap((one, at) =>
    machines.slice(at + 1).map((other) => [one, other] as const),
  );
}
