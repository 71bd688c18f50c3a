import {
  UpdateStatus_UpdateState,
  type Release,
  type Service,
} from "../../../../model/generated/types.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import { timestampMs } from "../../../../model/time.ts";

const { UNKNOWN, COMPLETED, ROLLBACK_COMPLETED } = UpdateStatus_UpdateState;
const SETTLED: readonly UpdateStatus_UpdateState[] = [UNKNOWN, COMPLETED, ROLLBACK_COMPLETED];

/**
 * Returns the last good release, if it has kept serving since the leader rolled a later one back.
 * Its data then ends only with `next`, so that an undo of that gives up no days of writes.
 */
export function resumedRelease(
  releases: readonly Release[],
  next: Release,
  services: readonly Service[],
): Release | undefined {
  const good = releases.findLast(hasSucceeded);
  const failed = good ? releases.slice(releases.indexOf(good) + 1) : [];
  const last = failed.at(-1);
  if (!good || !last || [...failed, next].some(({ restored }) => restored > 0)) return undefined;
  // A deployer must not take an admin's way back.
  if (!good.isByDeployer && [...failed, next].some(({ isByDeployer }) => isByDeployer))
    return undefined;
  const statuses = services.flatMap(({ updateStatus }) => updateStatus ?? []);
  const wasRolledBack = statuses.some(
    ({ state, startedAt }) =>
      state === ROLLBACK_COMPLETED && timestampMs(startedAt) >= timestampMs(last.at),
  );
  // A job that has failed may have damaged the data.
  return wasRolledBack && statuses.every(({ state }) => SETTLED.includes(state)) ? good : undefined;
}
