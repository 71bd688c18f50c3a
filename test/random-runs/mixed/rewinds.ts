import type { Prng } from "../../../src/base/prng.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import { makeRestoreVolumesRequest } from "../../../src/model/generated/types.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { DB } from "./confirmed-writes.ts";
import type { Feature } from "./feature.ts";
import type { Scene } from "./scene.ts";
import { wantsPool } from "../../../src/model/task/history.ts";
import { runFaults, type FaultMix } from "../../simulator/faults.ts";

const FAULTS: FaultMix = { kinds: ["kill", "power", "reset"], meanGapMs: 1500, meanRepairMs: 1000 };
const FAULTS_MS = 4000;

/** `ConfirmedWrites` checks the data. The row "standby" gives `db` its history. */
export const REWINDS: Feature = {
  name: "rewinds",
  share: 0.5,
  commands: [
    {
      name: "volume restore --at",
      weight: 3,
      keepsReplicas: true,
      mayFailHalfway: true,
      run: (scene, prng) => rewind(scene, prng, prng.pick([0, 10_000, 60_000])),
    },
  ],
  // The earlier phases often end before the first point.
  async afterRepairs(scene, prng) {
    const { cluster, operator, run } = scene;
    const { sim, network, members } = cluster;
    if (!wantsPool(scene.service(DB).spec.annotations.labels)) return;
    // A new pool gets its first point within a minute.
    await sim.advance(65_000);
    let hasEnded = false;
    const command = operator.attempt(() => rewind(scene, prng, 0)).then(() => (hasEnded = true));
    await sim.runUntil(
      () => hasEnded || !!cluster.view((tx) => VOLUME_HOMES.get(tx, DB)?.hold),
      60_000,
    );
    await sim.advance(prng.below(1500));
    await runFaults({ sim, network, machines: members }, FAULTS, FAULTS_MS, run);
    cluster.heal();
    await sim.finish(command);
  },
  effects: {
    rewound(change) {
      if (change.kind !== "resource" || change.action !== "update") return false;
      const [before, after] = VOLUME_HOMES.valuesIn([change.previous, change.object]);
      return !!after?.rewind?.keptAs && after.rewind.keptAs !== before?.rewind?.keptAs;
    },
  },
};

/** Confirms the plan only if it has a point, because a backup would discard writes that the checkers expect. */
async function rewind({ operator, cluster }: Scene, prng: Prng, ageMs: number): Promise<void> {
  const atMs = Math.floor(cluster.sim.wallMs) - ageMs;
  const request = makeRestoreVolumesRequest({ names: [DB], atMs, usePoints: true });
  const snapshotIds: Record<string, string> = {};
  await operator.read(BackupsService.Restore, { ...request, dryRun: true }, 20_000, (step) => {
    if (step.isPoint) snapshotIds[DB] = step.snapshot!.id;
  });
  if (DB in snapshotIds)
    await operator.read(
      BackupsService.Restore,
      { ...request, snapshotIds },
      prng.pick([400, 20_000]),
    );
}
