import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { needsRenewal } from "../core/next-step.ts";
import { isFailing } from "../core/sick-home.ts";
import { copyOnce } from "./round.ts";
import { homeNodeOf, standbyOf, type StandbyCall } from "./standby-call.ts";

/** Throws if the copy needs a renewal that fails, because a switch would make its faults permanent. */
export async function renewBeforeSwitch(
  call: StandbyCall,
  group: StandbyGroup,
  onBytes: (count: number) => void,
): Promise<void> {
  if (!call.store.view((tx) => needsRenewal(volumeView(tx), group))) return;
  try {
    await copyOnce(call, group, { isWhole: true, onBytes });
  } catch (error) {
    if (errorCodeOf(error) !== "failedPrecondition") throw error;
    const [volume, reason] = [group.names[0] ?? "", messageOf(error)];
    // On a failing host, all of the data is at risk.
    if (isFailing(homeNodeOf(call, group))) {
      call.log.warn("cannot renew a standby copy", { volume, reason });
      return;
    }
    const host = displayName(standbyOf(call, group).node);
    const fault = group.record?.contentCheck?.difference
      ? "differs from its home"
      : "is from 0.4.0 and may lack pages";
    precondition(
      `the copy on ${host} ${fault}, and a new one has failed (${reason}): ` +
        `make room there for a second copy, or run "skein volume move ${volume} NODE" with another node`,
    );
  }
}
