import { errorCodeOf, reasonOf } from "../../../base/errors.ts";
import { makeBackupProgress, type BackupProgress } from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";

const RETRY_MS = 2000;
/** Waits a minute for a leader. Also limits the repeated pauses of a database. */
const MAX_RETRIES = 30;

/** A run ends with its leader's term. This starts it again on the next leader. */
export async function* restartedAfterElections(
  start: () => AsyncIterable<BackupProgress>,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<BackupProgress> {
  for (let retries = 0; ; retries++) {
    try {
      yield* start();
      return;
    } catch (error) {
      const isRefused = retries === 0 && reasonOf(error) === "noLeader";
      if (errorCodeOf(error) !== "unavailable" || isRefused || retries === MAX_RETRIES) throw error;
      yield makeBackupProgress({ step: "restarting" });
      await clock.sleep(RETRY_MS, signal);
      if (signal.aborted) throw error;
    }
  }
}
