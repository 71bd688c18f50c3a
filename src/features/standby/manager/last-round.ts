import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { canSendRound } from "../core/next-step.ts";
import { sameGroup } from "./records.ts";
import { copyOnce } from "./round.ts";
import { STALL_MS, flushMs, unlessStalled } from "./stall.ts";
import { homeNodeOf, ignoreOperational, type StandbyCall } from "./standby-call.ts";
import type { RoundOptions } from "./transfer.ts";

/** A pool that takes no writes has had its time, and only gets a last chance. */
const HUNG_POOL_MS = 2_000;
const ATTEMPTS = 3;
const RETRY_MS = 500;

/** A round that also ends if the home makes no progress. */
export function watchedRound(
  call: StandbyCall,
  group: StandbyGroup,
  options: RoundOptions,
): Promise<number> {
  const isHung = call.store.view((tx) => sameGroup(tx, group).record?.isFrozen) === true;
  let bytes = 0;
  return unlessStalled(
    call,
    homeNodeOf(call, group),
    isHung ? HUNG_POOL_MS : STALL_MS,
    (signal, allow) => {
      const onBytes = (count: number): void => {
        // The standby's own limit ends first, so that the error names the right node.
        allow(STALL_MS + RETRY_MS + flushMs((bytes += count)));
        options.onBytes?.(count);
      };
      return copyOnce({ ...call, signal }, group, { ...options, onBytes });
    },
  );
}

/**
 * Fetches what the home has written since the last round, before a failover. Returns false if the home
 * cannot send. The caller must have the volumes' locks.
 */
export async function fetchLastWrites(
  call: StandbyCall,
  group: StandbyGroup,
  limitMs?: number,
): Promise<boolean> {
  for (let attempt = 1; ; attempt++) {
    if (!call.store.view((tx) => canSendRound(volumeView(tx), sameGroup(tx, group)))) return false;
    const seen = { bytes: false, standbyFault: false };
    const round = (signal: AbortSignal): Promise<number> =>
      watchedRound({ ...call, signal }, group, {
        isLast: true,
        onBytes: () => (seen.bytes = true),
        onStandbyFault: () => (seen.standbyFault = true),
      });
    try {
      await (limitMs ? withDeadline(call.clock, limitMs, call.signal, round) : round(call.signal));
      return true;
    } catch (error) {
      call.signal.throwIfAborted();
      ignoreOperational(error);
      const isLate = errorCodeOf(error) === "deadlineExceeded";
      if (isLate || attempt === ATTEMPTS) {
        const fields = { volume: group.names.join(", "), reason: messageOf(error) };
        call.log.warn("the last writes did not reach the standby", fields);
        return seen.standbyFault || (isLate && seen.bytes);
      }
    }
    await call.clock.sleep(RETRY_MS, call.signal);
  }
}
