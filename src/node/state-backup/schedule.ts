import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { PARTIAL_SUFFIX, writeBackupFile } from "../../security/backup/backup-file.ts";
import { readKeyFile } from "../../security/backup/passphrase.ts";
import type { Context } from "../../system/context.ts";
import { ensurePrivateDirectory, exists } from "../../system/real/files.ts";
import type { BackupSchedule, BackupStatus } from "./schedule-options.ts";

/** Polling, unlike one long timer, follows promotions and changes of the wall clock. */
const POLL_MS = 5000;
const RETRY_MS = 5 * 60_000;

export interface ScheduleDeps extends Pick<Context, "clock" | "log"> {
  readonly clusterId: string;
  /** Updated after each attempt. */
  readonly status: BackupStatus;
  readonly isManager: () => boolean;
  /** The cluster's root certificate. A file from before its rotation is written again. */
  readonly root: () => string;
  readonly takeBackup: (passphrase: Uint8Array) => Promise<AsyncIterable<Uint8Array>>;
}

/**
 * Writes one backup a day while this node is a manager. Files are named after the day on which they
 * were due, so a missed backup is written late, and managers can share a directory.
 */
export async function runBackupSchedule(
  schedule: BackupSchedule,
  deps: ScheduleDeps,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log, status } = deps;
  let [lastDay, lastRoot] = ["", deps.root()];
  for (;;) {
    await clock.sleep(POLL_MS, signal);
    if (signal.aborted) return;
    const day = dueDay(clock.wallMs(), schedule.time);
    const root = deps.root();
    if ((day === lastDay && root === lastRoot) || !deps.isManager()) continue;
    try {
      const path = await backUp(schedule, deps, day, { replace: root !== lastRoot });
      status.lastSuccessMs = (await stat(path)).mtimeMs;
      status.isFailing = false;
      [lastDay, lastRoot] = [day, root];
    } catch (error) {
      if (signal.aborted) return;
      status.isFailing = true;
      log.error("scheduled backup failed", {
        path: schedule.directory,
        error,
        retryInMs: RETRY_MS,
      });
      await clock.sleep(RETRY_MS, signal);
    }
  }
}

/** Returns the latest local date, as YYYY-MM-DD, on which `time` (HH:MM) has passed. */
function dueDay(wallMs: number, time: string): string {
  const now = new Date(wallMs);
  const day = now.getDate() - (now.toTimeString().slice(0, 5) < time ? 1 : 0);
  return new Date(Date.UTC(now.getFullYear(), now.getMonth(), day)).toISOString().slice(0, 10);
}

/** Writes the day's file unless it exists, and returns its path. */
async function backUp(
  { directory, keyFile, keep }: BackupSchedule,
  { clusterId, takeBackup, log }: ScheduleDeps,
  day: string,
  { replace }: { readonly replace: boolean },
): Promise<string> {
  const name = `skein-${clusterId}-${day}.backup`;
  const path = join(directory, name);
  if (!replace && (await exists(path))) return path;
  await ensurePrivateDirectory(directory);
  const passphrase = await readKeyFile(keyFile);
  const { index } = await writeBackupFile(path, await takeBackup(passphrase), passphrase);
  log.info("scheduled backup written", { path, index });
  const pattern = new RegExp(
    `^skein-${clusterId}-\\d{4}-\\d\\d-\\d\\d\\.backup(${PARTIAL_SUFFIX}\\w{6})?$`,
  );
  // Only earlier days: a clock that was set back must not delete the newest backups.
  const earlier = (await readdir(directory)).filter((each) => pattern.test(each) && each < name);
  const complete = earlier.filter((each) => !each.includes(PARTIAL_SUFFIX));
  const kept = complete
    .sort()
    .reverse()
    .slice(0, keep - 1);
  for (const each of earlier) {
    if (!kept.includes(each)) await rm(join(directory, each), { recursive: true, force: true });
  }
  return path;
}
