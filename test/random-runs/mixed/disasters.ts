import type { Prng } from "../../../src/base/prng.ts";
import { standbyStatusOf } from "../../../src/manager/volumes/core/standby.ts";
import { VOLUME_HOMES, volumeView } from "../../../src/manager/volumes/volume-records.ts";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { directoriesOf } from "../../../src/model/task/directories.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { takeImage } from "../../simulator/disk-image.ts";
import { runFaults, type FaultMix } from "../../simulator/faults.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { between, chance } from "../../support/random.ts";
import { drawAction } from "../workloads.ts";
import { DB } from "./confirmed-writes.ts";
import { isUpdating } from "./deployments.ts";
import { DISASTER_KINDS, type Pair } from "./disaster-kinds.ts";
import type { Feature } from "./feature.ts";
import { labelled, type Scene } from "./scene.ts";
import { untilDone, untilSteady } from "./settle.ts";

/** These hit the workers while they recover from a disaster. */
const AFTERSHOCKS: FaultMix = {
  kinds: ["kill", "power", "reset", "pause", "containerEnds"],
  meanGapMs: 2000,
  meanRepairMs: 1000,
};
const AFTERSHOCKS_MS = 6000;
/** The operator acts after this long without a database or a standby, by the standby's mode. */
const PATIENCE_MS = { auto: 45_000, manual: 15_000 };

/**
 * Faults that cost `db` its home or its standby, under the checks of `ConfirmedWrites`. They spare the
 * managers: Raft does not tolerate a member whose log goes back in time.
 */
export const DISASTERS: Feature = {
  name: "disasters",
  share: 0.6,
  setUp({ run }) {
    for (const { name } of DISASTER_KINDS) run.count(`disasters: ${name}`, 0);
  },
  async midway({ cluster, images }) {
    images.push(...cluster.members.map(takeImage));
  },
  async afterRepairs(scene, prng) {
    // A standby is refused beside a directory.
    if (directoriesOf(scene.service(DB).spec.task).length > 0) return;
    const { cluster, operator, writes, run } = scene;
    const mode = prng.pick(["auto", "manual"] as const);
    let pair = await prepare(scene, mode);
    writes.checksLag = true;
    for (let left = between(prng, 2, 3); left > 0; left--) {
      await cluster.sim.advance(prng.below(6000));
      await strike(scene, pair, PATIENCE_MS[mode], prng);
      pair = await untilProtected(scene, PATIENCE_MS[mode]);
      run.count("disasters: several notices at once", Number(writes.checkNotices() > 1));
    }
    writes.checksLag = false;
    await cluster.sim.finish(operator.activateAll(new AbortController().signal));
  },
  effects: {
    failovers(change) {
      if (change.kind !== "resource" || change.action !== "update") return false;
      const [before, after] = VOLUME_HOMES.valuesIn([change.previous, change.object]);
      return after?.failover !== undefined && after.failover.atMs !== before?.failover?.atMs;
    },
  },
};

/** Turns the standby on, and leaves both copies to the original workers. */
async function prepare(scene: Scene, mode: string): Promise<Pair> {
  const { cluster, operator } = scene;
  // Reported instants are by the leader's clock.
  for (const { process } of cluster.members)
    process?.clock.stepWall(cluster.sim.wallMs - process.clock.wallMs());
  for (const machine of cluster.members.filter(isWorker)) {
    machine.reportsMissingEngine = true;
    machine.kill();
    machine.start();
  }
  const labels = {
    [LABELS.standby.key]: mode,
    [LABELS.canary.key]: "0",
    [LABELS.patience.key]: "20s",
  };
  await untilDone(scene, "turn the standby on", () => scene.update(DB, labelled(labels)));
  await untilProtected(scene, Infinity, () => true);
  await untilDone(scene, "drain the managers", async () => {
    for (const machine of cluster.members.filter((each) => !isWorker(each)))
      await operator.setAvailability(cluster.nodeIdOf(machine), NodeSpec_Availability.DRAIN);
  });
  return untilProtected(scene, Infinity);
}

async function strike(scene: Scene, pair: Pair, patienceMs: number, prng: Prng): Promise<void> {
  const { cluster, run } = scene;
  const { sim, network } = cluster;
  const [disaster, step] = [drawAction(DISASTER_KINDS, prng), run.nextStep()];
  if (step === undefined || !run.allows(step, "disaster")) return;
  sim.note(`disaster: ${disaster.name}`);
  run.happened(step, sim.nowMs, disaster.name);
  run.count(`disasters: ${disaster.name}`);
  await disaster.strike(scene, pair, sim.fork(`disaster ${step}`));
  if (!pair.home.hasPower) {
    await sim.advance(patienceMs);
    await followAdvice(scene);
  }
  cluster.heal();
  if (chance(prng, 0.7)) return;
  await runFaults(
    { sim, network, machines: [pair.home, pair.standby] },
    AFTERSHOCKS,
    AFTERSHOCKS_MS,
    run,
  );
  cluster.heal();
}

/** Waits until `db` runs, and its standby has a new copy. */
async function untilProtected(scene: Scene, patienceMs: number, isFit = isWorker): Promise<Pair> {
  const { cluster, writes } = scene;
  const { sim } = cluster;
  let [advisedMs, downMs] = [sim.wallMs, sim.wallMs];
  let pair: Pair | undefined;
  await untilSteady(scene, async () => {
    if (sim.wallMs - advisedMs >= patienceMs) {
      await followAdvice(scene);
      advisedMs = sim.wallMs;
    }
    const [home] = writes.writers;
    if (!home) {
      downMs = sim.wallMs;
      return `db does not run: ${await scene.explain(DB)}`;
    }
    const status = cluster.view((tx) => standbyStatusOf(volumeView(tx), DB));
    if (status?.state !== "current" || status.copiedMs <= downMs || status.copiedMs > sim.wallMs)
      return `db has no new copy: ${JSON.stringify(status)}`;
    pair = { home, standby: cluster.machine(status.hostname) };
    if (isUpdating(scene.service(DB))) return "db is being updated";
    return isFit(home) && isFit(pair.standby) ? undefined : "a drained node keeps a copy of db";
  });
  return pair!;
}

/** The operator knows only what `explain` says, and takes no advice that discards data. */
async function followAdvice(scene: Scene): Promise<void> {
  const { cluster, operator, writes, run } = scene;
  const text = await scene.explain(DB);
  const follow = async (): Promise<void> => {
    // A former home has returned to a time before its copy was marked as superseded.
    if (text.includes(`"skein volume choose ${DB} NODE"`)) {
      const nodeId = scene.view((tx) => VOLUME_HOMES.get(tx, DB)?.nodeId);
      await operator.call(VolumesService.SetHome, { name: DB, nodeId });
      run.count("disasters: advised choices");
    } else if (writes.writers.length === 0 && text.includes(`"skein volume failover ${DB}"`)) {
      await operator.call(VolumesService.FailOver, { name: DB });
      run.count("disasters: advised failovers");
    }
  };
  await cluster.sim.finish(operator.attempt(follow));
}

function isWorker({ name }: SimMachine): boolean {
  return name.startsWith("w");
}
