import { assert } from "../../../src/base/assert.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { Mount_Type, type Task } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { between, chance } from "../../support/random.ts";
import { mounting } from "../../support/volumes.ts";
import type { Feature } from "./feature.ts";
import type { Scene } from "./scene.ts";

/** A single replica on storage that every node mounts. */
const SHARED = "archive";
const RESTARTS = "quorum losses: restarts in place";

/**
 * Nodes have no leader for up to a minute, while containers crash and daemons and hosts restart.
 * Either the managers are gone, or they continue on the other side of a partition.
 */
export const QUORUM_LOSSES: Feature = {
  name: "quorum losses",
  share: 0.6,
  setUp(scene, prng) {
    const isBind = chance(prng, 0.5);
    // Without a home, the bind mount may be on NFS. So is a volume that was created with options.
    if (!isBind)
      for (const { engine } of scene.cluster.machines) engine.volumes.create("nfs", false);
    const labels = { [LABELS.patience.key]: prng.pick(["0s", "5s"]) };
    const mount = { type: isBind ? Mount_Type.BIND : Mount_Type.VOLUME };
    scene.specs.set(SHARED, mounting(SHARED, [isBind ? "/mnt/nfs" : "nfs"], { labels, mount }));
    watchRestarts(scene);
  },
  async midway(scene, prng) {
    const { cluster } = scene;
    const { sim } = cluster;
    await sim.advance(prng.pick([3000, 15_000]));
    // The leader may or may not have stored this failure, or acted on it.
    if (chance(prng, 0.5)) crash(prng.pick(cluster.members), prng);
    await sim.advance(prng.below(40));
    const stranded = loseLeader(scene, prng);
    for (let steps = between(prng, 3, 8); steps > 0; steps--) {
      await prng.pick(MISHAPS)(prng.pick(stranded), prng, scene);
      await sim.advance(prng.pick([1000, 7000]));
    }
    await sim.advance(7000);
    cluster.heal();
  },
};

/** Returns the machines that keep running without a leader. */
function loseLeader({ cluster, run }: Scene, prng: Prng): readonly SimMachine[] {
  const { members, network } = cluster;
  const workers = members.filter(({ name }) => name.startsWith("w"));
  const kind = prng.pick(["power cuts", "dead daemons", "partitions", "partitions"]);
  run.count(`quorum losses: ${kind}`);
  const managers = members.filter((machine) => !workers.includes(machine));
  const namesOf = (machines: readonly SimMachine[]): string[] => machines.map(({ name }) => name);
  if (kind === "partitions") network.links.partition(namesOf(workers), namesOf(managers));
  // One of three managers survives.
  else
    for (const machine of managers.slice(0, 2))
      if (kind === "power cuts") machine.losePower();
      else machine.kill();
  return workers;
}

const MISHAPS: readonly ((machine: SimMachine, prng: Prng, scene: Scene) => unknown)[] = [
  crash,
  crash,
  async (machine, prng, { cluster }) => {
    machine.kill();
    crash(machine, prng);
    await cluster.sim.advance(prng.below(3000));
    machine.start();
  },
  async (machine, prng, { cluster }) => {
    machine.losePower();
    await cluster.sim.advance(prng.below(3000));
    machine.start();
  },
];

function crash({ engine }: SimMachine, prng: Prng): void {
  for (const { task } of engine.running)
    if (chance(prng, 0.7)) engine.endContainer(task.id, prng.below(2));
}

/**
 * A container that has restarted in place never runs beside another writer of the shared storage,
 * whichever starts first. The row "volumes" checks the writers of `db`.
 */
function watchRestarts({ cluster: { machines }, run }: Scene): void {
  const restarted = new Set<string>();
  const isShared = (task: Task): boolean => task.serviceAnnotations.name === SHARED;
  run.count(RESTARTS, 0);
  for (const { name, engine } of machines) {
    const { onStart, onRestart } = engine;
    engine.onRestart = (container) => {
      onRestart(container);
      restarted.add(container.task.id);
      run.count(RESTARTS);
    };
    engine.onStart = (task) => {
      onStart(task);
      const writers = machines.flatMap((each) => each.engine.running).map((each) => each.task);
      for (const other of isShared(task) ? writers.filter(isShared) : [])
        assert(
          !restarted.has(task.id) && !restarted.has(other.id),
          `${name} starts ${task.id} while ${other.id} writes too, after a restart in place`,
        );
    };
  }
}
