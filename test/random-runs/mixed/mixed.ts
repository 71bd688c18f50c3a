import { assert } from "../../../src/base/assert.ts";
import { deepEqual } from "../../../src/base/object/deep-equal.ts";
import { Prng } from "../../../src/base/prng.ts";
import type { Task } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import { ALL_FAULTS, drawClimate, runFaults } from "../../simulator/faults.ts";
import { chance } from "../../support/random.ts";
import type { SimRun } from "../run.ts";
import { drawAction } from "../workloads.ts";
import { hasRolledBackToBroken, isUpdating } from "./deployments.ts";
import { ALL_EXCUSES, excuse } from "./excuses.ts";
import { DEFAULT_SHARE, type Command, type Feature } from "./feature.ts";
import { FEATURES } from "./features.ts";
import { SPARE } from "./placement.ts";
import { SERVICES, Scene } from "./scene.ts";
import { converge, settle, untilDone } from "./settle.ts";
import { drawSizes } from "../sizes.ts";

const HALF_FAULT_PHASE_MS = 10_000;
const CLIENTS = 2;
const MEAN_COMMAND_GAP_MS = 1800;
const CHECKED_COMMANDS = 4;

/** Runs the commands of all features under faults, then one at a time, and then repairs everything. */
export async function mixed(run: SimRun): Promise<void> {
  const prng = new Prng(run.seed);
  const features = FEATURES.filter(({ share = DEFAULT_SHARE }) => chance(prng, share));
  const commands = features.flatMap((feature) => feature.commands ?? []);
  const scene = await setUp(run, features);
  const { cluster } = scene;
  const { sim } = cluster;
  await settle(scene, features);

  await runUnderFaults(scene, features, commands);
  await settle(scene, features);
  for (let at = 0; at < CHECKED_COMMANDS; at++)
    await checkCommand(scene, features, drawAction(commands, prng), prng);

  for (const feature of features) await repair(scene, feature);
  await converge(scene, features);
  for (const { name, afterRepairs } of features) {
    if (!afterRepairs) continue;
    await afterRepairs(scene, sim.fork(`${name} after repairs`));
    await converge(scene, features);
  }
  excuse(run, "sharedSlot", cluster.tasks.moves.hasReplacements);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

async function setUp(run: SimRun, features: readonly Feature[]): Promise<Scene> {
  const cpusOf = ({ serviceAnnotations: { name } }: Task): number =>
    scene.load / scene.running(name).length;
  const cluster = await SimCluster.boot(run.seed, {
    // A run with three managers takes several times as long.
    managers: run.seed % 10 === 0 ? 3 : 1,
    workers: 2,
    engine: { networkDrivers: ["overlay"], cpusOf },
  });
  drawSizes(cluster.sim);
  const { sim, operator } = cluster;
  cluster.addMachine(SPARE);
  const scene: Scene = new Scene(cluster, run);
  countEffects(scene);
  for (const { name, setUp } of features)
    await sim.finish(Promise.resolve(setUp?.(scene, sim.fork(name))));
  for (const spec of scene.specs.values())
    await sim.finish(operator.call(ControlService.CreateService, { spec }));
  return scene;
}

/** Counters start at 0, so that a report shows what never occurred. */
function countEffects({ cluster, run }: Scene): void {
  for (const name of ALL_EXCUSES) excuse(run, name, false);
  for (const { name, effects = {} } of FEATURES) {
    for (const [effect, isShownBy] of Object.entries(effects)) {
      const counter = `${name}: ${effect}`;
      run.count(counter, 0);
      cluster.witness(({ changes }) => run.count(counter, changes.filter(isShownBy).length));
    }
  }
}

async function runUnderFaults(
  scene: Scene,
  features: readonly Feature[],
  commands: readonly Command[],
): Promise<void> {
  const { cluster, operator, run } = scene;
  const { sim, network } = cluster;
  const excluded = features.flatMap(({ excludedFaults = [] }) => excludedFaults);
  const { kinds } = drawClimate(
    sim.fork("climate"),
    ALL_FAULTS.filter((kind) => !excluded.includes(kind)),
  );
  const mix = {
    kinds,
    meanGapMs: sim.prng.pick([1500, 4000]),
    meanRepairMs: sim.prng.pick([500, 3000, 10_000]),
  };
  run.kinds = kinds;
  const injectFaults = async (): Promise<void> => {
    await runFaults({ sim, network, machines: cluster.members }, mix, HALF_FAULT_PHASE_MS, run);
    cluster.heal();
  };
  const workload = commands.map((command) => ({
    ...command,
    act: async (_operator: unknown, prng: Prng) => {
      await attempt(scene, command, prng);
    },
  }));
  const phase = new AbortController();
  const clients = Array.from({ length: CLIENTS }, (_, index) =>
    operator.work(workload, sim.fork(`client ${index}`), MEAN_COMMAND_GAP_MS, phase.signal),
  );
  await injectFaults();
  for (const { name, midway } of features) await midway?.(scene, sim.fork(`${name} midway`));
  await injectFaults();
  phase.abort();
  await sim.finish(Promise.all(clients));
}

async function attempt(scene: Scene, { name, run }: Command, prng: Prng): Promise<boolean> {
  scene.cluster.sim.note(`command: ${name}`);
  const isDone = await scene.operator.attempt(async () => {
    await run(scene, prng);
  });
  scene.run.count(`commands ${isDone ? "done" : "failed"}: ${name}`);
  return isDone;
}

/** Without faults and other clients, only the command can be the reason why a healthy task stops. */
async function checkCommand(
  scene: Scene,
  features: readonly Feature[],
  command: Command,
  prng: Prng,
): Promise<void> {
  const replicasOf = (name: string): number =>
    Number(scene.service(name).spec.replicated?.replicas);
  const before = SERVICES.filter((name) => !isUpdating(scene.service(name))).map((name) => ({
    name,
    replicas: replicasOf(name),
    tasks: scene.running(name),
    status: scene.service(name).updateStatus,
  }));
  const isDone = await scene.cluster.sim.finish(attempt(scene, command, prng));
  await settle(scene, features);
  if (isDone && command.keepsReplicas !== true) return;
  scene.run.count(`checks: tasks survived a ${isDone ? "harmless" : "failed"} command`);
  excuse(scene.run, "updating", before.length < SERVICES.length);
  for (const { name, replicas, tasks, status } of before) {
    const service = scene.service(name);
    const hasUpdated = isDone && !deepEqual(status, service.updateStatus);
    if (excuse(scene.run, "brokenRollback", hasUpdated && hasRolledBackToBroken(service))) continue;
    const running = scene.running(name);
    const ids = running.flatMap(({ id, annotations }) => [
      id,
      LABELS.rebalancedTask.read(annotations.labels),
    ]);
    const same = tasks.filter(({ id }) => ids.includes(id));
    const hasRestarted = command.mayFailHalfway === true && same.length < tasks.length;
    const kept = isDone || excuse(scene.run, "failedHalfway", hasRestarted) ? running : same;
    const scaledDown = Math.max(0, replicas - replicasOf(name));
    assert(
      kept.length >= Math.min(tasks.length, replicas) - scaledDown,
      `"${command.name}" ${isDone ? "succeeded" : "failed"} and left ${kept.length} of ${tasks.length} healthy tasks of ${name}`,
    );
  }
}

async function repair(scene: Scene, { name, repair }: Feature): Promise<void> {
  const { sim } = scene.cluster;
  const prng = sim.fork(`${name} repair`);
  await untilDone(scene, `repair ${name}`, async () => repair?.(scene, prng));
  // The next repair may have to change every node.
  const haveJoined = (): boolean =>
    scene.rejoined.every((machine) => scene.cluster.memberOf(machine)?.hasSession === true);
  await sim.runUntil(haveJoined, 60_000, "the lost managers to join");
}
