import { precondition } from "../../../manager/validation/refuse.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { Condition } from "../../../system/async/condition.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { BACKUP_RECORDS } from "../../../manager/volumes/backup-records.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { coverageOf, groupsOf, type Target } from "../core/coverage.ts";
import { accessOf, attempt, listBackups, type BackupCall } from "./backup-call.ts";
import { changeRecord, RECORDS_PER_WRITE } from "./records.ts";
import { saveVolumes, type Saved, type Upload } from "./save-volumes.ts";
import { checkNotPaused, ownTag, settingsOf, rootDigestOf } from "./settings.ts";
import { freeStorage, maintainGroup } from "./upkeep.ts";
import { failedForSpace } from "../core/full-storage.ts";
import { positionTags } from "../core/sequence.ts";
import { rootTag } from "../core/root-rotation.ts";
import { checkClaims } from "./claims.ts";

/** A node saves one group at a time, to spare its disk. After this long, the next one starts anyway. */
const NODE_TURN_MS = 10 * 60_000;
/** Longest wait for further groups before the state is saved. */
const ROUND_MS = 5 * 60_000;

/**
 * Saves the volumes, then the state, and then prunes. In this order, the newest saved state always
 * names backups that exist. Slow volumes get a later round of the last two steps. `onTried` receives
 * the names whose outcome is stored.
 */
export async function runBackup(
  call: BackupCall,
  names: readonly string[],
  onTried: (names: readonly string[]) => void,
): Promise<void> {
  const all = [...new Set([...names, STATE_RECORD])];
  // Nothing is paused for a store that is down, or created in a share that is not mounted.
  if (!(await record(call, all, (inner) => checkStore(inner).then(() => [])))) return;
  if (call.store.view((tx) => all.some((name) => failedForSpace(BACKUP_RECORDS.get(tx, name)))))
    await freeStorage(call, [[STATE_RECORD], ...allGroups(call).map(namesOf)]);
  const groups = failedLast(call, groupsWith(call, names));
  const saved: (readonly Saved[])[] = [];
  const changed = new Condition();
  let leftCount = groups.length;
  const save = (group: readonly Target[]) => async (signal: AbortSignal) => {
    saved.push(...(await saveInTurn({ ...call, signal }, group)));
    onTried(namesOf(group));
    leftCount--;
    changed.changed();
  };
  const completeRounds = async (signal: AbortSignal): Promise<void> => {
    // Otherwise, retries of a failing volume would push older states out of the retention.
    let isStateDue = names.includes(STATE_RECORD);
    do {
      const endMs = call.clock.monotonicMs() + ROUND_MS;
      for (let ms = ROUND_MS; ms > 0 && leftCount > 0; ms = endMs - call.clock.monotonicMs()) {
        await changed.wait(signal, { clock: call.clock, ms });
        signal.throwIfAborted();
      }
      if (isStateDue || saved.length > 0)
        await completeRound({ ...call, signal }, saved.splice(0), onTried);
      isStateDue = false;
    } while (leftCount > 0 || saved.length > 0);
  };
  await runConcurrently(call.signal, [...groups.map(save), completeRounds]);
}

function allGroups({ store }: BackupCall): readonly (readonly Target[])[] {
  return groupsOf(store.view((tx) => coverageOf(volumeView(tx), settingsOf(tx).location)).targets);
}

function groupsWith(call: BackupCall, names: readonly string[]): readonly (readonly Target[])[] {
  return allGroups(call).filter((group) => group.some(({ name }) => names.includes(name)));
}

/** A group that has failed may be stuck again, and would delay the others of its node. */
function failedLast(
  { store }: BackupCall,
  groups: readonly (readonly Target[])[],
): readonly (readonly Target[])[] {
  const hasFailed = (group: readonly Target[]): boolean =>
    store.view((tx) => group.some(({ name }) => BACKUP_RECORDS.get(tx, name)?.error));
  return [...groups.filter((group) => !hasFailed(group)), ...groups.filter(hasFailed)];
}

function namesOf(group: readonly Target[]): readonly string[] {
  return group.map(({ name }) => name);
}

/** Returns the groups that were saved. The planned one may have changed during the wait. */
async function saveInTurn(
  call: BackupCall,
  planned: readonly Target[],
): Promise<readonly (readonly Saved[])[]> {
  const { turns, clock, signal } = call;
  const names = namesOf(planned);
  if (turns.isTaken(names)) call.report({ step: "waiting" });
  return turns.during(names, signal, async () => {
    const endTurn = await turns.take([`node ${planned[0]?.nodeId ?? ""}`], signal);
    const cancelTimer = clock.after(NODE_TURN_MS, endTurn);
    try {
      const saved: (readonly Saved[])[] = [];
      for (const group of groupsWith(call, names)) {
        const results = await record(call, namesOf(group), (inner) => saveVolumes(inner, group));
        if (results) saved.push(results);
      }
      return saved;
    } finally {
      cancelTimer();
      endTurn();
    }
  });
}

async function completeRound(
  call: BackupCall,
  groups: readonly (readonly Saved[])[],
  onTried: (names: readonly string[]) => void,
): Promise<void> {
  const names = [STATE_RECORD];
  const state = await call.turns.during(names, call.signal, () => record(call, names, saveState));
  onTried(names);
  for (const group of state ? [state, ...groups] : []) await maintainGroup(call, group);
}

async function checkStore(call: BackupCall): Promise<void> {
  const newest = (await listBackups(call, accessOf(call, STATE_RECORD))).at(-1);
  if (await checkWriter(call)) return;
  // An earlier release adopts without a claim.
  const settings = call.store.view(settingsOf);
  const tag = call.store.view(ownTag);
  const own = call.store.view((tx) => BACKUP_RECORDS.get(tx, STATE_RECORD)?.last);
  if (own?.tags.includes(tag) && newest?.tags.includes(tag) === false)
    precondition(
      `another cluster has adopted ${settings.location}: run "skein backup enable" with another location`,
    );
}

/** Throws unless this cluster may write. Returns true if a claim names it. */
async function checkWriter(call: BackupCall): Promise<boolean> {
  const isClaimed = await checkClaims(call);
  call.store.view(checkNotPaused);
  return isClaimed;
}

/** Stores the outcome of `save`. Returns undefined after a failure. */
async function record(
  call: BackupCall,
  names: readonly string[],
  save: (call: BackupCall) => Promise<readonly Upload[]>,
): Promise<readonly Saved[] | undefined> {
  let uploads: readonly Upload[] = [];
  const error = await attempt(call, names, async (inner) => (uploads = await save(inner)));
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
  const saved = call.store.view((tx) =>
    uploads.map((each) => ({ ...each, isFirst: !BACKUP_RECORDS.get(tx, each.name)?.last })),
  );
  const success = { error, sinceMs: nowMs, failedMs: 0, failureCount: 0, isOverdue: false };
  for (let at = 0; at < uploads.length; at += RECORDS_PER_WRITE) {
    await call.update((tx) => {
      for (const each of uploads.slice(at, at + RECORDS_PER_WRITE))
        changeRecord(tx, each.name, ({ verifiedMs }) => ({
          ...each,
          ...success,
          verifiedMs: verifiedMs || nowMs,
        }));
    });
  }
  for (const { name, last, warning } of uploads) {
    call.log.info("saved a backup", { volume: name });
    call.report({ name, step: "saved", snapshot: last, warning });
  }
  return error === "" ? saved : undefined;
}

async function saveState(call: BackupCall): Promise<readonly Upload[]> {
  const { store, seams, clock, signal, report } = call;
  const name = STATE_RECORD;
  const onProgress = (doneBytes: number, totalBytes: number): void =>
    report({ name, step: "uploading", doneBytes, totalBytes });
  // The volumes may have taken hours. Pruning follows only a saved state.
  await checkWriter(call);
  onProgress(0, 0);
  const timeMs = Math.floor(clock.wallMs());
  const tags = store.view((tx) => [
    ownTag(tx),
    rootTag(rootDigestOf(tx)),
    ...positionTags(BACKUP_RECORDS.get(tx, name)?.last, timeMs),
  ]);
  const options = { timeMs, tags, onProgress };
  const { snapshot, warning } = await seams.saveState(accessOf(call, name), options, signal);
  return [{ name, last: snapshot, warning, labels: {}, path: "", method: "", nodeId: "" }];
}
