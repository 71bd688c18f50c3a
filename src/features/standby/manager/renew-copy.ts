// The differences of release 0.4 could lack a page (node/btrfs/checked-clones.ts), which no check of a pool shows.

import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { copyOnce } from "./round.ts";
import { homeNodeOf, type StandbyCall } from "./standby-call.ts";

/** True if the copy includes such differences, and its home has been upgraded since. */
export function needsRenewal(call: StandbyCall, group: StandbyGroup): boolean {
  const { record } = group;
  return (
    !!record?.snapshot &&
    !record.isExact &&
    hasFeature(homeNodeOf(call, group), FEATURES.exactCopies)
  );
}

/** Sends all data again. A standby without room for that keeps its copy. */
export async function renewCopy(
  call: StandbyCall,
  group: StandbyGroup,
  onBytes: (count: number) => void,
): Promise<void> {
  try {
    await copyOnce(call, group, { isWhole: true, onBytes });
  } catch (error) {
    if (errorCodeOf(error) !== "failedPrecondition") throw error;
    const fields = { volume: group.names.join(", "), reason: messageOf(error) };
    call.log.warn("cannot renew a standby copy of an earlier release", fields);
  }
}
