// Faults that start a second cluster with the same ID. It must never write the backups or DNS.

import { assert } from "../../../src/base/assert.ts";
import { storedEntryList } from "../../../src/manager/replicated-store/records/entry-records.ts";
import { ownLocation, writerOf, writerPause } from "../../../src/manager/volumes/writer-records.ts";
import { takeImage, type DiskImage } from "../../simulator/disk-image.ts";
import { replaceHardware } from "../../simulator/hardware.ts";
import { SecondCluster } from "../../support/second-cluster.ts";
import type { Feature } from "./feature.ts";
import type { Scene } from "./scene.ts";

/** Covers a scheduled backup, and a change of the entry list, after the last host's boot. */
const LIFETIME_MS = 120_000;
const LIMIT_MS = 120_000;

const running = new WeakMap<Scene, number>();

const CHECKS: Pick<Feature, "pending" | "finalProblem"> = {
  pending: (_tx, scene) => ((running.get(scene) ?? 0) > 0 ? "a second cluster runs" : undefined),
  finalProblem: ({ cluster }) => cluster.view(writerPause) && "the real cluster is paused",
};

export const COPIED_DISK: Feature = {
  ...CHECKS,
  name: "copied disk",
  share: 0.5,
  async midway(scene) {
    const { cluster } = scene;
    await untilLeader(scene);
    if (!cluster.view((tx) => ownLocation(tx) ?? storedEntryList(tx))) return;
    for (const machine of create(scene, "copied disk", [takeImage(cluster.leader!)]).machines) {
      replaceHardware(machine);
      machine.start();
    }
  },
};

/** Acts only after the row "restore". Without backups, the old hosts have nothing to learn from. */
export const OLD_CLUSTER: Feature = {
  ...CHECKS,
  name: "old cluster",
  share: 1,
  async midway(scene, prng) {
    const { cluster, oldCluster } = scene;
    const { sim } = cluster;
    if (oldCluster.length === 0) return;
    await untilLeader(scene);
    if (cluster.view(ownLocation) === undefined) return;
    // `skein restore` waits for this too.
    const isClaimed = (): boolean =>
      cluster.leader !== undefined && cluster.view(writerOf).adoptedMs === 0;
    await sim.runUntil(isClaimed, LIMIT_MS, "the claim of the restored cluster");
    for (const machine of create(scene, "old cluster", oldCluster).machines)
      sim.schedule(prng.pick([0, 10_000, 20_000, 40_000]), () => machine.start());
  },
};

function untilLeader({ cluster }: Scene): Promise<void> {
  return cluster.sim.runUntil(() => cluster.leader !== undefined, LIMIT_MS, "a leader");
}

function create(scene: Scene, name: string, images: readonly DiskImage[]): SecondCluster {
  const { sim } = scene.cluster;
  const second = new SecondCluster(sim, images, (what) =>
    sim.fail(new Error(`The ${name} writes too: ${what}`)),
  );
  running.set(scene, (running.get(scene) ?? 0) + 1);
  sim.schedule(LIFETIME_MS, () => {
    const leads = second.managers.some((manager) => manager.status().leading);
    assert(!leads || second.pause !== undefined, `The ${name} reports no pause`);
    scene.run.count(`${name}: ${leads ? "paused" : "no quorum"}`);
    for (const machine of second.machines) machine.losePower();
    running.set(scene, running.get(scene)! - 1);
  });
  return second;
}
