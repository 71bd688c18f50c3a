import { precondition } from "../../manager/validation/refuse.ts";
import { STATE_RECORD } from "../../model/status/backup-status.ts";
import { BACKUP_RECORDS } from "../../volumes/manager/backup-records.ts";
import { volumeView } from "../../volumes/manager/volume-records.ts";
import { coverageOf, groupsOf } from "../core/coverage.ts";
import { accessOf, attempt, listSnapshots, type BackupCall } from "./backup-call.ts";
import { changeRecord } from "./records.ts";
import { saveVolumes, type Saved } from "./save-volumes.ts";
import { clusterTag, settingsOf } from "./settings.ts";
import { errorCodeOf } from "../../base/errors.ts";

const VERIFY_INTERVAL_MS = 7 * 24 * 3_600_000;
const VERIFY_PERCENT = 10;

/**
 * Saves the volumes, then the state, and then prunes. In this order, the newest saved state always
 * names snapshots that exist.
 */
export async function runBackup(call: BackupCall, names: readonly string[]): Promise<void> {
  const all = [...new Set([...names, STATE_RECORD])];
  // Nothing is paused for a store that is down, or created in a share that is not mounted.
  if (!(await record(call, all, () => checkStore(call).then(() => [])))) return;
  // A first backup leaves nothing to prune, and each start of restic derives a key for half a second.
  const firstNames = call.store.view((tx) =>
    all.filter((name) => !BACKUP_RECORDS.get(tx, name)?.last),
  );
  const saved = [[STATE_RECORD]];
  const tried = new Set<string>();
  for (const name of names) {
    if (tried.has(name)) continue;
    // Read for each group, because the uploads before it may have taken hours.
    const { targets } = call.store.view((tx) =>
      coverageOf(volumeView(tx), settingsOf(tx).location),
    );
    const group = groupsOf(targets).find((each) => each.some((target) => target.name === name));
    if (!group) continue;
    const members = group.map((target) => target.name);
    for (const member of members) tried.add(member);
    if (await record(call, members, () => saveVolumes(call, group))) saved.push(members);
  }
  // Retries of a failing volume must not push older states out of the retention.
  if (saved.length === 1 && !names.includes(STATE_RECORD)) return;
  if (!(await record(call, [STATE_RECORD], () => saveState(call)))) return;
  for (const group of saved)
    for (const name of group.toReversed())
      if (!firstNames.includes(name)) await maintain(call, name, group.at(-1));
}

/** Returns true if the repository is intact. */
export async function verifyBackup(
  call: BackupCall,
  name: string,
  percent: number,
): Promise<boolean> {
  const { store, seams, clock, signal, report } = call;
  report({ name, step: "verifying" });
  const verifyError = await attempt(call, [name], async () => {
    const access = accessOf(call, name);
    const last = store.view((tx) => BACKUP_RECORDS.get(tx, name)?.last);
    const snapshots = await listSnapshots(call, access);
    if (last && !snapshots.some(({ timeMs }) => timeMs >= last.timeMs))
      precondition(`the latest backup is missing from ${access.url}: run "skein backups run"`);
    await seams.open(access).verify(percent, signal);
  });
  const verifiedMs = Math.floor(clock.wallMs());
  await call.update((tx) => changeRecord(tx, name, () => ({ verifyError, verifiedMs })));
  if (verifyError === "") report({ name, step: "verified" });
  return verifyError === "";
}

async function checkStore(call: BackupCall): Promise<void> {
  const newest = (await listSnapshots(call, accessOf(call, STATE_RECORD))).at(-1);
  const settings = call.store.view(settingsOf);
  const own = call.store.view((tx) => BACKUP_RECORDS.get(tx, STATE_RECORD)?.last);
  if (
    own?.tags.includes(clusterTag(settings)) &&
    newest?.tags.includes(clusterTag(settings)) === false
  )
    precondition(
      `another cluster has adopted ${settings.location}: run "skein backups enable" with another location`,
    );
}

/** Stores the outcome of `save`. Returns true after a success. */
async function record(
  call: BackupCall,
  names: readonly string[],
  save: () => Promise<readonly Saved[]>,
): Promise<boolean> {
  let results: readonly Saved[] = [];
  const error = await attempt(call, names, async () => (results = await save()));
  const nowMs = Math.floor(call.clock.wallMs());
  for (const name of error === "" ? [] : names) {
    await call.update((tx) =>
      changeRecord(tx, name, ({ failureCount }) => ({
        error,
        failedMs: nowMs,
        failureCount: failureCount + 1,
      })),
    );
  }
  const success = { error, sinceMs: nowMs, failedMs: 0, failureCount: 0, isOverdue: false };
  await call.update((tx) => {
    for (const each of results)
      changeRecord(tx, each.name, ({ verifiedMs }) => ({
        ...each,
        ...success,
        verifiedMs: verifiedMs || nowMs,
      }));
  });
  for (const { name, last } of results) {
    call.log.info("saved a backup", { volume: name });
    call.report({ name, step: "saved", snapshot: last });
  }
  return error === "";
}

async function saveState(call: BackupCall): Promise<readonly Saved[]> {
  const { store, seams, clock, signal, report } = call;
  const name = STATE_RECORD;
  const onProgress = (doneBytes: number, totalBytes: number): void =>
    report({ name, step: "uploading", doneBytes, totalBytes });
  onProgress(0, 0);
  const options = {
    timeMs: Math.floor(clock.wallMs()),
    tags: [clusterTag(store.view(settingsOf))],
    onProgress,
  };
  const last = await seams.saveState(accessOf(call, name), options, signal);
  return [{ name, last, labels: {}, path: "", method: "", nodeId: "" }];
}

/**
 * `lastOfGroup` is uploaded last, so it has only the instants of complete runs. The others keep those
 * too, although failed runs count toward their own retention.
 */
async function maintain(call: BackupCall, name: string, lastOfGroup = name): Promise<void> {
  const { store, seams, locks, clock, signal, report } = call;
  const stored = store.view((tx) => BACKUP_RECORDS.get(tx, name));
  if (!stored) return;
  // A sample could miss the damage that an earlier verification found.
  const percent = stored.verifyError === "" ? VERIFY_PERCENT : 100;
  const isDue = percent === 100 || clock.wallMs() > stored.verifiedMs + VERIFY_INTERVAL_MS;
  if (isDue && !(await verifyBackup(call, name, percent))) return;
  // A restore may be reading an old snapshot.
  if (locks.has(name)) return;
  report({ name, step: "pruning" });
  const { keep } = store.view(settingsOf);
  const pruneError = await attempt(call, [name], async () => {
    const spared =
      name === lastOfGroup ? [] : await listSnapshots(call, accessOf(call, lastOfGroup));
    await seams
      .open(accessOf(call, name))
      .prune(
        keep,
        signal,
        spared.map(({ timeMs }) => timeMs),
      )
      .catch((error: unknown) => {
        // The lock of a host that has crashed expires, and a later run prunes.
        if (errorCodeOf(error) !== "aborted") throw error;
        call.log.warn("a repository is locked, not pruning", { volume: name });
      });
  });
  if (pruneError !== stored.pruneError)
    await call.update((tx) => changeRecord(tx, name, () => ({ pruneError })));
}
