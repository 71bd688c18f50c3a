import { epochOf } from "../../raft/core/epoch.ts";
import { isMemberOfOwnLog } from "../../raft/disk/force-new-cluster.ts";
import { LogStore } from "../../raft/disk/log-store.ts";
import type { Clock } from "../../system/clock.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Log } from "../../system/log.ts";
import type { Dialer } from "../../system/rpc.ts";
import type { MemberFiles } from "../state/member-files.ts";
import { epochOfManager } from "../lifecycle/newest-cluster.ts";

const CALL_MS = 2000;
const RETRY_MS = 200;

interface ClusterDeps {
  readonly clock: Clock;
  readonly dialer: Pick<Dialer, "certified">;
  /** Managers from the latest session message, as `host:port`. */
  readonly managers: () => readonly string[];
}

/** Returns the epoch of this worker's cluster. Retries until a manager responds. */
export async function epochOfCluster(
  { clock, dialer, managers }: ClusterDeps,
  signal: AbortSignal,
): Promise<number> {
  while (!signal.aborted) {
    for (const address of managers()) {
      const channel = dialer.certified(address);
      try {
        const call = (deadline: AbortSignal): Promise<number | undefined> =>
          epochOfManager(channel, deadline);
        return (await withDeadline(clock, CALL_MS, signal, call)) ?? 0;
      } catch {
        // Try the next manager.
      } finally {
        channel.close();
      }
    }
    await clock.sleep(RETRY_MS, signal);
  }
  return 0;
}

/**
 * Returns the epoch of a former manager's log, or Infinity if it is unreadable and so not worth
 * keeping.
 */
export async function epochOfLog(deps: LogDeps): Promise<number> {
  return (await inspectLog(deps, ({ hardState }) => epochOf(hardState.term))) ?? Infinity;
}

/** True if a new cluster could be forced from this node's closed log. */
export async function isLogRestorable(deps: LogDeps): Promise<boolean> {
  return (await inspectLog(deps, isMemberOfOwnLog)) ?? false;
}

interface LogDeps {
  readonly directory: MemberFiles;
  readonly log: Log;
}

async function inspectLog<T>(
  { directory, log }: LogDeps,
  query: (store: LogStore) => T,
): Promise<T | undefined> {
  try {
    const storage = await directory.openRaft({ mustExist: true, log });
    try {
      return query(await LogStore.open(storage));
    } finally {
      await storage.close();
    }
  } catch (error) {
    log.warn("the log of this node's former manager cannot be read", { error });
    return undefined;
  }
}
