import { OperationalError, ignoreNotFound } from "../../../../base/errors.ts";
import type { BackupSnapshot } from "../../../../model/generated/types.ts";
import { BACKUP_RECORDS } from "../../../../manager/volumes/backup-records.ts";
import { chooseBackup, type ChosenBackup, shownBackup } from "../../core/instants.ts";
import { accessOf, listBackups } from "../backup-call.ts";
import type { RestoreCall } from "./plan-group.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import { convertedNames, directoryNameOf } from "../../../../model/task/origins.ts";

/** Reports and omits the volumes without a usable backup. */
export async function chooseBackups(
  call: RestoreCall,
  sources: readonly string[],
): Promise<readonly ChosenBackup[]> {
  const { store, request, signal, report } = call;
  const recorded = (name: string): BackupSnapshot | undefined =>
    store.view((tx) => BACKUP_RECORDS.get(tx, name)?.last);
  const listings = new Map<string, readonly BackupSnapshot[]>();
  for (const name of sources) {
    try {
      const listed = listBackups(call, accessOf(call, name));
      // A repository that has disappeared may be on a share that is not mounted.
      listings.set(name, (await (recorded(name) ? listed : listed.catch(ignoreNotFound))) ?? []);
    } catch (error) {
      if (signal.aborted || !(error instanceof OperationalError)) throw error;
      report({ step: "failed", name, message: error.message });
    }
  }
  return [...listings.keys()].flatMap((source) => {
    const shownId = ownValue(request.snapshotIds, source);
    const choice =
      shownId === undefined
        ? chooseBackup(listings, source, request, recorded(source))
        : shownBackup(listings, source, shownId);
    if (choice.ok) return { ...choice.value, source, name: request.newName || source };
    const isGone = request.lost && listings.get(source)?.length === 0;
    const message = isGone ? `it is not backed up: ${forgetAdvice(source)}` : choice.error;
    const former = [directoryNameOf(source) ?? convertedNames(source)]
      .flat()
      .find((name) => recorded(name));
    const advice =
      former === undefined
        ? ""
        : `. Its path also has backups as ${former}: "skein volume restore ${former} --as NAME" fetches one`;
    report({ step: "failed", name: source, message: message + advice });
    return [];
  });
}

export function forgetAdvice(name: string): string {
  return `"skein volume forget ${name}" starts with an empty volume`;
}
