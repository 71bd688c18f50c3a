import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import {
  makeAnnotations,
  makeSecret,
  makeSecretSpec,
  type BackupSettings,
} from "../../../model/generated/types.ts";
import { BACKUP_SETTINGS } from "../../../manager/volumes/backup-records.ts";
import type { Destination } from "../../../model/backups/location.ts";
import { writerOf, writerPause } from "../../../manager/volumes/writer-records.ts";
import { pauseText } from "../../../model/status/writer-pause.ts";
import { writerTag } from "../core/claims.ts";

export function settingsOf(tx: ReadTx): BackupSettings {
  return (
    BACKUP_SETTINGS.get(tx, "") ??
    precondition('backups are off: run "skein backup enable LOCATION"')
  );
}

/** True in a copy that was restored without `--adopt`. */
export function isReadOnly(tx: ReadTx): boolean {
  return !tx.clusters.get(settingsOf(tx).clusterId);
}

export function destinationOf(tx: ReadTx): Destination {
  const { location, secretId } = settingsOf(tx);
  const secret =
    tx.secrets.get(secretId) ??
    precondition(
      'the key was deleted: run "skein backup disable", and enable them with --key-file',
    );
  const [key = "", ...lines] = new TextDecoder().decode(secret.spec.data).split("\n");
  return { location, key, credentials: lines.join("\n") };
}

export function secretDataOf({ key, credentials }: Destination): Uint8Array {
  return new TextEncoder().encode(`${key}\n${credentials}`);
}

export function putSettings(tx: WriteTx, settings: BackupSettings, destination: Destination): void {
  const { location } = destination;
  const id = settings.secretId;
  const annotations = makeAnnotations({ name: `skein-backup-key-${id}` });
  const spec = makeSecretSpec({
    annotations,
    data: secretDataOf(destination),
  });
  const stored = tx.secrets.get(id);
  if (stored) tx.update("secret", { ...stored, spec });
  else tx.create("secret", makeSecret({ id, spec, internal: true }));
  BACKUP_SETTINGS.put(tx, "", { ...settings, location });
}

export function ownTag(tx: ReadTx): string {
  return writerTag(settingsOf(tx), writerOf(tx));
}

/** Returns the reason and the remedies, or "" unless the backups are paused. */
export function backupPause(tx: ReadTx): string {
  const pause = writerPause(tx);
  return pause?.includesBackups
    ? `${pauseText(pause)}. To keep both clusters, run "skein backup enable" with another location`
    : "";
}

export function checkNotPaused(tx: ReadTx): void {
  if (backupPause(tx) !== "") precondition(`backups are paused: ${backupPause(tx)}`);
}

export function removeSettings(tx: WriteTx): void {
  const id = BACKUP_SETTINGS.get(tx, "")?.secretId ?? "";
  if (tx.secrets.get(id)) tx.remove("secret", id);
  BACKUP_SETTINGS.remove(tx, "");
}

export function rootDigestOf(tx: ReadTx): string {
  return tx.clusters.all()[0]?.rootCa?.caCertHash ?? "";
}
