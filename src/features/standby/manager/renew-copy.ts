import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { needsRenewal } from "../core/next-step.ts";
import { isFailing } from "../core/sick-home.ts";
import { renewCopy } from "./choose.ts";
import { withNewStandby } from "./records.ts";
import { homeNodeOf, standbyOf, type TurnCall } from "./standby-call.ts";

/** Returns the group with its new standby. Throws if a needed renewal fails, because a switch would make the copy's faults permanent. */
export async function renewBeforeSwitch(
  call: TurnCall,
  group: StandbyGroup,
  onBytes: (count: number) => void,
): Promise<StandbyGroup> {
  if (!call.store.view((tx) => needsRenewal(volumeView(tx), group))) return group;
  try {
    await renewCopy(call, group, onBytes);
    return call.store.view((tx) => withNewStandby(tx, group));
  } catch (error) {
    if (errorCodeOf(error) !== "failedPrecondition") throw error;
    const volume = group.names[0] ?? "";
    const reason = messageOf(error);
    // On a failing host, all of the data is at risk.
    if (isFailing(homeNodeOf(call, group))) {
      call.log.warn("cannot renew a standby copy", { volume, reason });
      return group;
    }
    const host = displayName(standbyOf(call, group).node);
    const fault = group.record?.contentCheck?.difference
      ? "differs from its home"
      : "is from 0.4.0 and may lack pages";
    return precondition(
      `the copy on ${host} ${fault}, and a new one has failed (${reason}): ` +
        `make room there for a second copy, or run "skein volume move ${volume} NODE" with another node`,
    );
  }
}
