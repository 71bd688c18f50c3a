import { isLost } from "../../../../manager/volumes/core/backup-advice.ts";
import { copyNewerThan, survivorsOf } from "../../../../manager/volumes/core/survivors.ts";
import type { VolumeView } from "../../../../manager/volumes/core/volume-view.ts";
import { survivorText, useCommand } from "../../../../model/status/survivor-text.ts";
import type { ChosenBackup } from "../../core/instants.ts";
import type { RestoreCall } from "./plan-group.ts";
import { lastCopyAdviceOf, standbyStatusOf } from "../../../../manager/volumes/core/standby.ts";
import { instantText } from "../../../../model/time.ts";

/**
 * Returns the backups to restore. `--lost` leaves the volumes of a newer surviving copy to the user.
 * Any other newer copy causes a warning, and stays on its node.
 */
export function withoutNewerCopies(
  view: VolumeView,
  { request, report }: RestoreCall,
  backups: readonly ChosenBackup[],
): readonly ChosenBackup[] {
  if (request.newName !== "") return backups;
  const backupOf = (name: string) => backups.find((each) => each.name === name);
  const selected =
    request.names.length > 0 ? request.names : view.homes.all().map(({ name }) => name);
  const lost = request.lost ? selected.filter((name) => isLost(view, name)) : [];
  const waiting = new Set<string>();
  for (const name of lost.toSorted()) {
    const copy = copyNewerThan(view, name, backupOf(name)?.snapshot.timeMs ?? 0);
    // With a backup, its plan fails with this advice.
    const advice = backupOf(name) ? undefined : lastCopyAdviceOf(view, name);
    if (advice !== undefined)
      report({ step: "skipped", name, message: `it has a standby: ${advice}` });
    if (!copy || waiting.has(name)) continue;
    for (const each of copy.volumes) waiting.add(each);
    const saved = copy.volumes.filter(backupOf).join(" ");
    const at = request.atMs > 0 ? `--at ${new Date(request.atMs).toISOString()} ` : "";
    const message =
      `${survivorText(copy)}${saved && ", which is newer than the backup"}: use it with "${useCommand(name, copy)}"` +
      `${saved && `, or the backup with "skein volume restore ${at}${saved}"`}, and then repeat this command`;
    report({ step: "failed", name, message, newerPoolId: copy.poolId });
  }
  return backups
    .filter(({ name }) => !waiting.has(name))
    .map((backup) => withWarning(view, backup));
}

function withWarning(view: VolumeView, backup: ChosenBackup): ChosenBackup {
  const warnings = [backup.warning, survivorWarning(view, backup) || standbyWarning(view, backup)];
  return { ...backup, warning: warnings.filter(Boolean).join("; ") };
}

function survivorWarning(view: VolumeView, { name, snapshot }: ChosenBackup): string {
  const [copy] = survivorsOf(view, name);
  if (!copy || copy.copiedMs <= snapshot.timeMs) return "";
  const use = isLost(view, name) ? `: "${useCommand(name, copy)}" uses it instead` : "";
  return `${survivorText(copy)}, which is newer than the backup${use}`;
}

/** A standby within reach makes the plan fail instead. */
function standbyWarning(view: VolumeView, { name, snapshot }: ChosenBackup): string {
  const { copiedMs = 0, hostname = "" } = standbyStatusOf(view, name) ?? {};
  if (!isLost(view, name) || copiedMs <= snapshot.timeMs) return "";
  return `the restore gives up the newer standby from ${instantText(copiedMs)} on ${hostname}, which is down`;
}
