import {
  FEATURES_IN_USE,
  checkFeaturesKnown,
  featuresInUse,
  unknownFeatures,
} from "../../manager/replicated-store/features-in-use.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import { catchUp, type AutolockDeps } from "../manager/autolock.ts";
import { GATED_VERSION, type StateVersion } from "../state/state-file.ts";

export interface DowngradeGuardDeps extends Pick<AutolockDeps, "clock" | "store" | "barrier"> {
  /** Version of the state file when the manager started. */
  readonly stateVersion: StateVersion;
  readonly saveStateVersion: (version: StateVersion) => Promise<void>;
}

/**
 * Keeps a downgraded manager out of a cluster that uses a feature it would ignore. Rejects if this
 * release is too old. Releases without this guard are stopped by the version of the state file.
 */
export async function guardDowngrades(
  deps: DowngradeGuardDeps,
  signal: AbortSignal,
): Promise<void> {
  const { store } = deps;
  let isGated = deps.stateVersion === GATED_VERSION;
  using changed = watchStore(store, (change) => FEATURES_IN_USE.isChangedBy(change));
  while (!signal.aborted) {
    const seen = store.view(featuresInUse);
    if (seen.length > 0 !== isGated || unknownFeatures(seen).length > 0) {
      // A partly replayed log may show an outdated record.
      await catchUp(deps, signal);
      if (signal.aborted) return;
      const labels = store.view(featuresInUse);
      isGated = labels.length > 0;
      await deps.saveStateVersion(isGated ? GATED_VERSION : 1);
      checkFeaturesKnown(labels);
    }
    await changed.wait(signal);
  }
}
