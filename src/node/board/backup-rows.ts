import type { ReadTx } from "../../manager/store/store.ts";
import type { SpecRow } from "../../model/board/details.ts";
import type { Service } from "../../model/generated/types.ts";
import { lastBackupText } from "../../model/status/backup-status.ts";
import { mountsOf, namedVolumesOf, plainVolumeNamesOf } from "../../model/task/named-volumes.ts";
import { BACKUP_RECORDS, BACKUP_SETTINGS } from "../../manager/volumes/backup-records.ts";

/** Returns the last backup of each of the service's mounts. */
export function backupRows(tx: ReadTx, { id, spec }: Service): readonly SpecRow[] {
  if (!BACKUP_SETTINGS.get(tx, "")) return [];
  const names = new Set([
    ...plainVolumeNamesOf(spec.task),
    ...tx.tasks
      .ofService(id)
      .flatMap(namedVolumesOf)
      .map(({ name }) => name),
    ...mountsOf(spec.task).map(({ target }) => `${spec.annotations.name}:${target}`),
  ]);
  return [...names].flatMap((name) => {
    const record = BACKUP_RECORDS.get(tx, name);
    if (!record) return [];
    const last = lastBackupText(
      record,
      (ms) => `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`,
    );
    return {
      name: `Backup of ${name}`,
      value: record.omission ? `${last}: ${record.omission}` : last,
    };
  });
}
