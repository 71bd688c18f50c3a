import { errorCodeOf } from "../../../base/errors.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { BACKUP_RECORDS } from "../../../manager/volumes/backup-records.ts";
import { dataSinceMs } from "../../../manager/volumes/volume-records.ts";
import type { BackupRecord } from "../../../model/generated/types.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { lastTimesOfEarlierData } from "../core/earlier-data.ts";
import { timesNamedByState } from "../core/full-storage.ts";
import { isOutOfOrder, widenedKeep } from "../core/sequence.ts";
import { accessOf, attempt, listBackups, type BackupCall } from "./backup-call.ts";
import { changeRecord } from "./records.ts";
import type { Saved } from "./save-volumes.ts";
import { settingsOf } from "./settings.ts";

const VERIFY_INTERVAL_MS = 7 * 24 * 3_600_000;
const VERIFY_PERCENT = 10;

/** Returns true if the repository is intact. The caller must have its turn. */
export async function verifyBackup(
  call: BackupCall,
  name: string,
  percent: number,
): Promise<boolean> {
  const { store, seams, clock, report } = call;
  report({ name, step: "verifying" });
  const verifyError = await attempt(call, [name], async (inner) => {
    const access = accessOf(call, name);
    const last = store.view((tx) => BACKUP_RECORDS.get(tx, name)?.last);
    const snapshots = await listBackups(inner, access);
    if (last && !snapshots.some(({ timeMs }) => timeMs >= last.timeMs))
      precondition(`the latest backup is missing from ${access.url}: run "skein backup run"`);
    await seams.open(access).verify(percent, inner.signal);
  });
  const verifiedMs = Math.floor(clock.wallMs());
  await call.update((tx) =>
    changeRecord(tx, name, () => ({ verifyError, verifiedMs, isVerified: true })),
  );
  if (verifyError === "") report({ name, step: "verified" });
  return verifyError === "";
}

/**
 * Verifies and prunes the repositories of a group whose backups a saved state names. If another run
 * has reached the group since, that run does it, after it has saved its own state.
 */
export async function maintainGroup(call: BackupCall, group: readonly Saved[]): Promise<void> {
  const { store, turns, signal } = call;
  const names = group.map(({ name }) => name);
  const isLatest = ({ name, last }: Saved): boolean =>
    store.view((tx) => BACKUP_RECORDS.get(tx, name)?.last?.id) === last.id;
  if (turns.isTaken(names) || !group.every(isLatest)) return;
  await turns.during(names, signal, async () => {
    // A first backup leaves nothing to prune, and each start of restic derives a key for half a second.
    for (const { name, isFirst } of group.toReversed())
      if (!isFirst) await maintain(call, name, names.at(-1));
  });
}

/** A restore takes this lock to defer the pruning of what it reads. The volume's own lock would block its failover. */
export function backupsLock(name: string): string {
  return `${name}'s backups`;
}

/** Prunes all repositories without a new backup, because a full storage takes none. */
export async function freeStorage(
  call: BackupCall,
  groups: readonly (readonly string[])[],
): Promise<void> {
  const { store, seams, turns, signal } = call;
  for (const group of groups) {
    if (turns.isTaken(group)) continue;
    await turns.during(group, signal, async () => {
      const records = store.view((tx) =>
        group.flatMap((name) => BACKUP_RECORDS.get(tx, name) ?? []),
      );
      const lastOfGroup = records.findLast(({ last }) => last)?.name;
      for (const { name, last, verifyError } of records.toReversed()) {
        if (verifyError !== "" || call.locks.has(backupsLock(name))) continue;
        // First, because pruning writes before it deletes. A failed first backup may have no repository.
        await attempt({ ...call, report: () => undefined }, [name], (inner) =>
          seams.open(accessOf(call, name)).removeUnused(inner.signal),
        );
        if (last) await maintain(call, name, lastOfGroup);
      }
    });
  }
}

/**
 * `lastOfGroup` is uploaded last, so it has only the instants of complete runs. The others keep those
 * too, although failed runs count toward their own retention.
 */
async function maintain(call: BackupCall, name: string, lastOfGroup = name): Promise<void> {
  const { store, seams, locks, clock, report } = call;
  const stored = store.view((tx) => BACKUP_RECORDS.get(tx, name));
  if (!stored) return;
  // A sample could miss the damage that an earlier verification found.
  const percent = stored.verifyError === "" ? VERIFY_PERCENT : 100;
  const isDue = percent === 100 || clock.wallMs() > stored.verifiedMs + VERIFY_INTERVAL_MS;
  if (isDue && !(await verifyBackup(call, name, percent))) return;
  if (locks.has(backupsLock(name))) return;
  report({ name, step: "pruning" });
  const sinceMs = store.view((tx) => dataSinceMs(tx, name));
  const stateMs = store.view((tx) => BACKUP_RECORDS.get(tx, STATE_RECORD)?.last?.timeMs ?? 0);
  const pruneError = await attempt(call, [name], async (inner) => {
    const complete =
      name === lastOfGroup ? [] : await listBackups(inner, accessOf(call, lastOfGroup));
    await seams
      .open(accessOf(call, name))
      .prune(await keepOf(inner, stored), inner.signal, (snapshots) => [
        ...(stored.last ? [stored.last.timeMs] : []),
        ...complete.map(({ timeMs }) => timeMs),
        ...lastTimesOfEarlierData(snapshots, sinceMs),
        ...(name === STATE_RECORD ? [] : timesNamedByState(snapshots, stored, stateMs)),
      ])
      .catch((error: unknown) => {
        // The lock of a host that has crashed expires, and a later run prunes.
        if (inner.signal.aborted || errorCodeOf(error) !== "aborted") throw error;
        call.log.warn("a repository is locked, not pruning", { volume: name });
      });
  });
  if (pruneError !== stored.pruneError)
    await call.update((tx) => changeRecord(tx, name, () => ({ pruneError })));
}

async function keepOf(call: BackupCall, { name, last }: BackupRecord): Promise<string> {
  const { keep } = call.store.view(settingsOf);
  if (!last || !isOutOfOrder(last)) return keep;
  return widenedKeep(keep, await listBackups(call, accessOf(call, name)), last);
}
