import { messageOf } from "../../base/errors.ts";
import { makeAnnounceStopRequest } from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Log } from "../../system/log.ts";
import type { Channel } from "../../system/rpc.ts";
import { AgentsService } from "../../wire/generated/services.ts";

/** A stop does not wait longer for the managers. */
const ANNOUNCE_MS = 1_000;

/** Tells the managers that this node's daemon is being stopped, so that they wait for its return. */
export async function announceStop(
  dialManager: () => Channel,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
): Promise<void> {
  try {
    const channel = dialManager();
    try {
      await withDeadline(clock, ANNOUNCE_MS, new AbortController().signal, (signal) =>
        channel.unary(AgentsService.AnnounceStop, makeAnnounceStopRequest(), { signal }),
      );
    } finally {
      channel.close();
    }
  } catch (error) {
    log.info("the managers were not told of the stop", { reason: messageOf(error) });
  }
}
