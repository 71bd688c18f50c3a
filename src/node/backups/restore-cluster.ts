import type { RestoreReport } from "../../api/json/backup-json.ts";
import type { RestoreFromRequest, RestoreRequest } from "../../api/node-control.ts";
import { precondition, orPrecondition } from "../../manager/validation/refuse.ts";
import type { StoreSnapshot } from "../../model/generated/types.ts";
import type { RestoreHooks } from "../state-backup/restore.ts";
import { syncFileSystem } from "../../worker/engine/volumes/disk.ts";
import { BACKUP_RECORDS, BACKUP_SETTINGS } from "../../manager/volumes/backup-records.ts";
import { restoredRecord } from "../../features/backups/core/records.ts";
import { STATE_FILE, stateAccess } from "../../features/backups/node/restic/layout.ts";
import { Restic } from "../../features/backups/node/restic/restic.ts";
import { secretDataOf } from "../../features/backups/manager/settings.ts";
import type { Destination } from "../../model/backups/location.ts";
import { backupAt } from "../../model/backups/point-in-time.ts";

interface RestoringNode {
  readonly stateDirectory: string;
  readonly restore: (request: RestoreRequest, hooks: RestoreHooks) => Promise<RestoreReport>;
}

/** Restores the state with its images, or nothing. The volumes are lost until they are restored too. */
export async function restoreFromLocation(
  { stateDirectory, restore }: RestoringNode,
  request: RestoreFromRequest,
  signal: AbortSignal,
): Promise<RestoreReport> {
  const { destination, onProgress, ...options } = request;
  const restic = new Restic(stateAccess(destination));
  const snapshot = orPrecondition(backupAt(await restic.snapshots(signal), request, "the cluster"));
  const { id } = snapshot;
  const file = restic.dump(id, `/${STATE_FILE}`, signal);
  const hooks: RestoreHooks = {
    amend: (store) => {
      const resources = BACKUP_RECORDS.mapIn(store.resources, (each) =>
        restoredRecord(each, snapshot),
      );
      return withDestination({ ...store, resources }, destination);
    },
    // Before any task starts: one that may not restart would fail permanently without its image.
    beforeCommit: async () => {
      await restic.restore(id, stateDirectory, { include: "/images", onProgress }, signal);
      await syncFileSystem(stateDirectory, signal);
    },
  };
  try {
    return await restore({ ...options, file, passphrase: Buffer.from(destination.key) }, hooks);
  } finally {
    await file.return(undefined);
  }
}

/** The backups may have been copied elsewhere, and their credentials replaced. */
function withDestination(store: StoreSnapshot, destination: Destination): StoreSnapshot {
  const settings =
    BACKUP_SETTINGS.valuesIn(store.resources)[0] ??
    precondition("this backup has no backup settings: choose another with --at");
  return {
    ...store,
    resources: BACKUP_SETTINGS.mapIn(store.resources, (each) => ({
      ...each,
      location: destination.location,
      isRestoring: true,
    })),
    secrets: store.secrets.map((each) =>
      each.id === settings.secretId
        ? { ...each, spec: { ...each.spec, data: secretDataOf(destination) } }
        : each,
    ),
  };
}
