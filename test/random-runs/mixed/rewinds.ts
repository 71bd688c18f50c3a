import type { Prng } from "../../../src/base/prng.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import { makeRestoreVolumesRequest } from "../../../src/model/generated/types.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { DB } from "./confirmed-writes.ts";
import type { Feature } from "./feature.ts";
import type { Scene } from "./scene.ts";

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
      run: rewind,
    },
  ],
  effects: {
    rewound(change) {
      if (change.kind !== "resource" || change.action !== "update") return false;
      const [before, after] = VOLUME_HOMES.valuesIn([change.previous, change.object]);
      return !!after?.rewind?.keptAs && after.rewind.keptAs !== before?.rewind?.keptAs;
    },
  },
};

/** Confirms the plan only if it has a point, because a backup would discard writes that the checkers expect. */
async function rewind({ operator, cluster }: Scene, prng: Prng): Promise<void> {
  const atMs = Math.floor(cluster.sim.wallMs) - prng.pick([0, 10_000, 60_000]);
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
