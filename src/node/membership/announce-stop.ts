import { messageOf } from "../../base/errors.ts";
import { makeAnnounceStopRequest } from "../../model/generated/types.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { AgentsService } from "../../wire/generated/services.ts";

/** Limits how long the announcement can delay shutdown. */
const ANNOUNCE_MS = 1_000;

/** Notifies the managers of a planned stop, so that they wait for this node to return. */
export async function announceStop(
  dialManager: () => Channel,
  { clock, log }: Pick<Context, "clock" | "log">,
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
    log.info("failed to notify the managers of the stop", { reason: messageOf(error) });
  }
}
