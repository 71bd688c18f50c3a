import { managerUnlockKey } from "../../model/unlock-key.ts";
import type { Store } from "../../manager/store/store.ts";
import { StorageFailure } from "../../system/storage/storage.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import type { Context } from "../../system/context.ts";
import type { MemberFiles } from "../state/member-files.ts";

export interface AutolockDeps extends Pick<Context, "clock" | "log"> {
  readonly store: Store;
  readonly clusterId: string;
  readonly files: Pick<MemberFiles, "setUnlockKey" | "rotateDataKeys">;
  /** Resolves once the store has applied every entry committed before the call. */
  readonly barrier: (signal: AbortSignal) => Promise<void>;
}

const RETRY_MS = 1000;

/**
 * Locks, rekeys or unlocks this manager's keys to match the cluster's autolock setting. Source:
 * swarmkit manager/manager.go, updateKEK.
 */
export async function followAutolock(deps: AutolockDeps, signal: AbortSignal): Promise<void> {
  const { clock, log, store, clusterId, files } = deps;
  using changed = watchStore(store, ({ kind }) => kind === "cluster");
  /**
   * The disk was locked, but log and journal are still encrypted with keys that were stored in plaintext. `DataKeys`
   * stores this too, for a process that ends before the rotation.
   */
  let mustRotate = false;
  // A partly replayed log may still show autolock as disabled.
  await catchUp(deps, signal);
  while (!signal.aborted) {
    try {
      const cluster = store.view((tx) => tx.clusters.get(clusterId));
      const key = cluster && managerUnlockKey(cluster);
      if (cluster && (await files.setUnlockKey(key))) {
        log.info("this manager's keys are locked: a restart needs the swarm's unlock key");
        mustRotate = true;
      }
      if (mustRotate) await files.rotateDataKeys();
      mustRotate = false;
      await changed.wait(signal);
    } catch (error) {
      // The raft log accepts no more writes until it is opened again.
      if (mustRotate && error instanceof StorageFailure) throw error;
      const text = "failed to apply the autolock setting, retrying";
      log.warn(text, { error, retryInMs: RETRY_MS });
      await clock.sleep(RETRY_MS, signal);
    }
  }
}

/** Resolves once the read barrier has passed or `signal` has aborted. */
export async function catchUp(
  { clock, barrier }: Pick<AutolockDeps, "clock" | "barrier">,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await barrier(signal);
      return;
    } catch {
      await clock.sleep(RETRY_MS, signal);
    }
  }
}
