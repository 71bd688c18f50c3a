import type { Prng } from "../../../src/base/prng.ts";
import { TASK_LEASES } from "../../../src/manager/replicated-store/records/lease-records.ts";
import {
  NodeSpec_Availability,
  UpdateConfig_UpdateOrder,
  makeExportVolumeRequest,
  type Node,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { isOtherData } from "../../../src/model/task/data-identity.ts";
import { recordedIdentity } from "../../../src/manager/volumes/core/identity.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { watchWriters } from "../../scripted-runs/at-most-one/writers.ts";
import { takeImage } from "../../simulator/disk-image.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { backUp, restoreCluster } from "../../simulator/restore.ts";
import { watchHomes } from "../homes-workload.ts";
import type { Command, Feature } from "./feature.ts";
import { SERVICES, labelled, type Scene } from "./scene.ts";
import { grouped, mounting, withDirectory } from "../../support/volumes.ts";
import { isMovingVolumes } from "../../../src/manager/volumes/core/drain.ts";
import { errorCodeOf } from "../../../src/base/errors.ts";

const { ACTIVE, PAUSE, DRAIN } = NodeSpec_Availability;
const { STOP_FIRST } = UpdateConfig_UpdateOrder;
const VOLUME = "db";
const DIRECTORY = { name: "files", path: "/srv/files" };
/** The machine on which a backup is restored. */
export const SPARE = "spare";

export const DRAINS: Feature = {
  name: "drains",
  commands: [
    { name: "drain", weight: 1.5, run: setAvailability(DRAIN) },
    { name: "pause", weight: 0.3, keepsReplicas: true, run: setAvailability(PAUSE) },
    { name: "activate", weight: 2, run: activateAll },
  ],
  cause: (_service, tx, scene) =>
    tx.nodes.all().some((node) => isUsable(scene, node)) ? undefined : /no suitable node/,
  repair: activateAll,
};

export const VOLUMES: Feature = {
  name: "volumes",
  share: 1,
  setUp({ cluster }) {
    // `ConfirmedWrites` checks the volume.
    watchHomes(cluster, [VOLUME]);
    watchWriters(cluster, (...tasks) =>
      tasks.every((task) => task.serviceAnnotations.name === "db"),
    );
  },
  commands: [
    {
      name: "volume move",
      weight: 2,
      keepsReplicas: true,
      mayFailHalfway: true,
      async run({ operator }: Scene, prng: Prng): Promise<void> {
        const nodeId = prng.pick(["", ...(await operator.nodeIds())]);
        await operator.read(
          VolumesService.Move,
          { name: VOLUME, nodeId, replace: true, join: false, stopAtWarning: false },
          drawLimitMs(prng),
        );
      },
    },
    {
      name: "volume export --stop",
      weight: 2,
      keepsReplicas: true,
      mayFailHalfway: true,
      run: exportVolume(true),
    },
    { name: "volume export", weight: 0.3, keepsReplicas: true, run: exportVolume(false) },
  ],
  pending: (tx) => VOLUME_HOMES.get(tx, VOLUME)?.hold && "the volume is locked",
  cause({ spec }, tx, scene) {
    const home = tx.nodes.get(VOLUME_HOMES.get(tx, VOLUME)?.nodeId ?? "");
    if (spec.annotations.name !== "db" || !home) return undefined;
    const host = home.description?.hostname ?? "";
    if (!isUsable(scene, home))
      return new RegExp(`olume db.*${host}|${host}, which is down.*volume`);
    const copy = scene.cluster.machine(host).engine.volumes.get(VOLUME);
    // Since the backup, the volume has moved away, or away and back.
    const hasMoved =
      copy?.isSuperseded !== false ||
      isOtherData(recordedIdentity(VOLUME_HOMES.get(tx, VOLUME)), copy.identity);
    // If it has moved to its standby, a failover leads to the same data.
    const hosts = scene.cluster.machines
      .filter(({ engine }) => engine.volumes.get(VOLUME)?.isSuperseded === false)
      .map(({ name }) => name);
    const holder = `(${hosts.join("|") || "no host"})`;
    const advice = new RegExp(
      `skein volume choose|(?<failoverAdvice>failover db" to use the copy on ${holder} )|(?<returnAdvice>first bring back [^:]*${holder})`,
    );
    return scene.isRestored && hasMoved ? advice : undefined;
  },
  async repair(scene) {
    if (!scene.isRestored) return;
    // Writes are numbered. After a rewind, the newest copy is not the longest.
    const progressOn = ({ engine }: SimMachine): number =>
      Number(engine.volumes.get(VOLUME)?.data.split(";").at(-2) ?? 0) +
      (engine.volumes.paths.get(DIRECTORY.path)?.length ?? 0);
    const newest = scene.cluster.machines.reduce((a, b) => (progressOn(b) > progressOn(a) ? b : a));
    await scene.operator.call(VolumesService.SetHome, {
      name: VOLUME,
      nodeId: scene.cluster.nodeIdOf(newest),
    });
  },
};

/** `db` also mounts a directory, which it shares with two replicas of `uploads`. */
export const DATA_GROUPS: Feature = {
  name: "data groups",
  share: 0.5,
  async setUp(scene, prng) {
    const { name, path } = DIRECTORY;
    const { operator, specs } = scene;
    const labels = grouped([VOLUME, name]);
    await operator.alterNode(
      prng.pick(await operator.nodeIds()),
      labelled({ [LABELS.tiedPath.key + name]: path }),
    );
    scene.configure("db", (spec) => withDirectory(labelled(labels)(spec), name, path));
    specs.set(
      "uploads",
      withDirectory(mounting("uploads", [], { replicas: 2, labels }), name, path),
    );
  },
  commands: [
    {
      name: "drain --move-volumes",
      weight: 2,
      mayFailHalfway: true,
      async run(scene: Scene, prng: Prng): Promise<void> {
        const nodeId = scene.view((tx) => VOLUME_HOMES.get(tx, VOLUME)?.nodeId);
        await scene.operator
          .read(VolumesService.Drain, { nodeId }, drawLimitMs(prng))
          .catch((error: unknown) => {
            // The leader continues without its client.
            if (errorCodeOf(error) !== "deadlineExceeded") throw error;
          });
      },
    },
  ],
  effects: {
    "nodes drained": (change) =>
      change.kind === "node" &&
      change.action === "update" &&
      isMovingVolumes(change.previous) &&
      change.object.spec.availability === DRAIN,
  },
  pending: (tx) => (tx.nodes.all().some(isMovingVolumes) ? "volumes are being moved" : undefined),
  async repair(scene) {
    await activateAll(scene);
    const nodeId = scene.view((tx) => VOLUME_HOMES.get(tx, VOLUME)?.nodeId);
    if (scene.isRestored)
      await scene.operator.call(VolumesService.SetHome, { name: DIRECTORY.name, nodeId });
  },
};

export const AT_MOST_ONE: Feature = {
  name: "at-most-one",
  share: 0.5,
  excludedFaults: ["engineHangs", "skew"],
  setUp(scene, prng) {
    const name = prng.pick(
      SERVICES.filter((each) => scene.specs.get(each)?.update?.order === STOP_FIRST),
    );
    scene.configure(
      name,
      labelled({ [LABELS.atMostOne.key]: "true", [LABELS.patience.key]: "8s" }),
    );
    watchWriters(
      scene.cluster,
      (a, b) =>
        a.serviceAnnotations.name === name && a.serviceId === b.serviceId && a.slot === b.slot,
    );
  },
  effects: {
    "leases granted": (change) => change.action === "create" && TASK_LEASES.isChangedBy(change),
  },
  /** The store does not show that a task whose lease has expired is in its grace period. */
  pending(_tx, { cluster }) {
    const stopping = cluster.machines.find(({ engine }) =>
      engine.running.some(
        ({ task }) =>
          (engine.watchdog.get(task.id)?.stopAtMs ?? Infinity) <= engine.watchdog.nowMs(),
      ),
    );
    return stopping && `a lease on ${stopping.name} has expired`;
  },
};

export const RESTORE: Feature = {
  name: "restore",
  share: 0.4,
  commands: [
    {
      name: "backup",
      weight: 4,
      keepsReplicas: true,
      async run(scene: Scene): Promise<void> {
        const { cluster } = scene;
        scene.backup ??= await backUp(
          scene.view(() => cluster.leader && cluster.managerOf(cluster.leader)),
        );
      },
    },
  ],
  midway: loseManagersAndRestore,
  /** The lost managers' hosts join again, with their volumes. */
  async repair(scene, prng) {
    const { cluster, operator } = scene;
    for (const node of scene.view((tx) => tx.nodes.all())) {
      if (hasMachine(scene, node)) continue;
      await operator.removeNode(node.id);
      const machine = cluster.machine(node.description?.hostname ?? "");
      if (!machine.engine.volumes.has(VOLUME)) continue;
      cluster.join(machine, "worker", prng);
      scene.rejoined.push(machine);
    }
  },
};

async function loseManagersAndRestore(scene: Scene): Promise<void> {
  const { cluster, backup } = scene;
  if (!backup) return;
  scene.oldCluster = cluster.members.map(takeImage);
  for (const machine of cluster.members.filter(({ name }) => name.startsWith("m"))) {
    machine.losePower();
    cluster.wipe(machine, "state");
  }
  await restoreCluster(cluster, cluster.machine(SPARE), backup, (machine) =>
    scene.addresses.survey(machine),
  );
  scene.isRestored = true;
  scene.run.count("restore: done");
}

function hasMachine({ cluster }: Scene, { id }: Node): boolean {
  return cluster.members.some((machine) => cluster.nodeIdOf(machine) === id);
}

function isUsable(scene: Scene, node: Node): boolean {
  return node.spec.availability === ACTIVE && hasMachine(scene, node);
}

function setAvailability(availability: NodeSpec_Availability): Command["run"] {
  return async ({ operator }, prng) =>
    operator.setAvailability(prng.pick(await operator.nodeIds()), availability);
}

async function activateAll(scene: Scene): Promise<void> {
  for (const { id, spec } of scene.view((tx) => tx.nodes.all()))
    if (spec.availability !== ACTIVE) await scene.operator.setAvailability(id, ACTIVE);
}

function exportVolume(stop: boolean): Command["run"] {
  return ({ operator }, prng) =>
    operator.read(
      VolumesService.Export,
      makeExportVolumeRequest({ name: VOLUME, stop }),
      drawLimitMs(prng),
    );
}

/** The client interrupts a third of the commands, at any step. */
function drawLimitMs(prng: Prng): number {
  return prng.pick([prng.below(3000), 10_000, 10_000]);
}
