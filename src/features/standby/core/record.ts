import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Standby } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { autoObstacle } from "./failover-rule.ts";
import type { StandbyGroup } from "./groups.ts";

/** Rounds renew `seenMs` too, so this matters only while they fail or take long. */
const SEEN_MS = 12_000;

/**
 * Returns `record` as the group's present state makes it, apart from the results of rounds.
 * `heardMs` is now if the home is connected to this leader. A new leader may find a dead home stored as ready.
 */
export function currentRecord(
  view: VolumeView,
  group: StandbyGroup,
  record: Standby,
  heardMs: number | undefined,
): Standby {
  // A standby that was turned off lasts a little longer.
  const mode = group.mode ?? "manual";
  const isSeen =
    heardMs !== undefined &&
    isUp(view.nodes.get(group.homeId)) &&
    Math.abs(heardMs - record.seenMs) >= SEEN_MS;
  const next = {
    ...record,
    mode,
    // A home that names another record has changed since the snapshot, as in a restore.
    names: record.names.filter((name) => view.homes.get(name)?.standbyId === record.id),
    seenMs: isSeen ? Math.floor(heardMs) : record.seenMs,
    error: group.refusal ?? record.error,
  };
  const obstacle = mode === "auto" ? autoObstacle(view, { ...group, record: next }) : undefined;
  return { ...next, failoverObstacle: obstacle ?? "" };
}
