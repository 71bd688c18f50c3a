import { errorCodeOf, OperationalError } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { untilStored, type CommandCall } from "../../volumes/manager/command-call.ts";
import { hasWaivedLease } from "../core/failover-rule.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { sameGroup, observe } from "./records.ts";
import { homeNodeOf, ignoreOperational } from "./standby-call.ts";

/** Several renewals. */
const CONFIRM_MS = 10_000;

/** Precedes the record of a first copy. Any later leader, even an older one, may then rely on the home's leases. */
export async function endWaivers(
  call: CommandCall,
  planned: StandbyGroup,
  names: readonly string[],
): Promise<void> {
  const { store, clock, signal } = call;
  const copied = planned.record?.names ?? [];
  if (names.every((name) => copied.includes(name))) return;
  await call.update((tx) => observe(tx, planned.record, { awaitsLeases: true }));
  const isEnforced = (tx: ReadTx): boolean =>
    !hasWaivedLease(volumeView(tx), sameGroup(tx, planned));
  try {
    await withDeadline(clock, CONFIRM_MS, signal, (inner) => untilStored(store, isEnforced, inner));
  } catch (error) {
    await call
      .update((tx) => observe(tx, planned.record, { awaitsLeases: false }))
      .catch(ignoreOperational);
    if (errorCodeOf(error) !== "deadlineExceeded") throw error;
    const host = displayName(homeNodeOf(call, planned));
    throw new OperationalError(
      "unavailable",
      `${host} has not confirmed that it enforces its leases: check its daemon, or restart the services`,
    );
  }
}
