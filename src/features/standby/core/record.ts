import { isLost } from "../../../manager/volumes/core/backup-advice.ts";
import { failed, failureOf, withoutFailure } from "../../../manager/volumes/core/standby-state.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Standby } from "../../../model/generated/types.ts";
import { isUp, isShutDown } from "../../../model/node/condition.ts";
import { awaitsFreshCopy } from "./content-check.ts";
import { autoObstacle } from "./failover-rule.ts";
import { failoverWait } from "./failover-wait.ts";
import type { StandbyGroup } from "./groups.ts";
import { writeTimes, type HomeContact } from "./write-times.ts";
import { dataProblem } from "../../../manager/volumes/core/problems.ts";

/** Returns `record` as the group's present state makes it, apart from the results of rounds. */
export function currentRecord(
  view: VolumeView,
  group: StandbyGroup,
  record: Standby,
  contact: HomeContact,
): Standby {
  // A standby that was turned off lasts a little longer.
  const mode = group.mode ?? (record.mode === "history" ? "history" : "manual");
  // Without a standby, no round clears the error.
  const isComplete = group.mode === "history" && group.strays.length === 0;
  const isAway =
    !isUp(view.nodes.get(group.homeId)) || group.names.some((name) => isLost(view, name));
  const pause = group.refusal ?? pauseOf(view, group.strays.length > 0 ? group : record);
  const judged = isComplete ? withoutFailure(record) : record;
  const next: Standby = {
    ...(pause === undefined ? judged : failed(record, "copy", pause)),
    mode,
    // A home that names another record has changed since the snapshot, as in a restore.
    names: record.names.filter((name) => view.homes.get(name)?.standbyId === record.id),
    ...writeTimes(view, group, record, contact),
    awaySinceMs: isAway ? record.awaySinceMs || Math.floor(contact.wallMs) : 0,
    progress: contact.progress,
    hasLastWrites: record.hasLastWrites && isShutDown(view.nodes.get(group.homeId)),
    ...failoverWait(view, record, contact),
  };
  const obstacle = mode === "auto" ? autoObstacle(view, { ...group, record: next }) : undefined;
  return { ...next, failoverObstacle: obstacle ?? "" };
}

/** True if the failure says why a volume cannot enter or leave the pool, or why a faulty copy stays. */
export function failureOutlastsRound({ mode, strays }: StandbyGroup, record: Standby): boolean {
  const openSteps = [
    ...(strays.length > 0 || mode === undefined ? ["relocate"] : []),
    ...(record.copyCheck?.damage ? ["choose"] : []),
    ...(awaitsFreshCopy(record) ? ["renew", "switch"] : []),
  ];
  return openSteps.length > 0 && failureOf(record, ...openSteps) !== "";
}

/** No round runs while the home's data is in doubt, so the error of the last one would mislead. */
function pauseOf(view: VolumeView, { names }: Pick<Standby, "names">): string | undefined {
  const homes = names.flatMap((name) => view.homes.get(name) ?? []);
  const home = homes.find((each) => !each.hold && dataProblem(view, each) !== undefined);
  return home && `nothing is copied until the problem of volume ${home.name} is solved`;
}
