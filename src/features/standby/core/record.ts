import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Standby } from "../../../model/generated/types.ts";
import { autoObstacle } from "./failover-rule.ts";
import type { StandbyGroup } from "./groups.ts";
import { writeTimes, type HomeContact } from "./write-times.ts";

/** Returns `record` as the group's present state makes it, apart from the results of rounds. */
export function currentRecord(
  view: VolumeView,
  group: StandbyGroup,
  record: Standby,
  contact: HomeContact,
): Standby {
  // A standby that was turned off lasts a little longer.
  const mode = group.mode ?? "manual";
  const next = {
    ...record,
    mode,
    // A home that names another record has changed since the snapshot, as in a restore.
    names: record.names.filter((name) => view.homes.get(name)?.standbyId === record.id),
    ...writeTimes(view, group, record, contact),
    error: group.refusal ?? record.error,
  };
  const obstacle = mode === "auto" ? autoObstacle(view, { ...group, record: next }) : undefined;
  return { ...next, failoverObstacle: obstacle ?? "" };
}
