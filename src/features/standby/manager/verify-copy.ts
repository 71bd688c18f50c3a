// The checks before a planned switch, which deletes the home's live files.

import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { canCheckContents } from "../core/content-check.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { checkContents } from "./check-contents.ts";
import { checkPool, sidesOf } from "./checks.ts";
import { ROUND_MS } from "./pacing.ts";
import { sameGroup } from "./records.ts";
import { copyOnce } from "./round.ts";
import type { StandbyCall } from "./standby-call.ts";

/** Records whether the standby can read its copy, and whether that has the home's files. */
export async function verifyCopy(
  call: StandbyCall,
  group: StandbyGroup,
  onStart: () => void,
): Promise<void> {
  const side = call.store
    .view((tx) => sidesOf(tx, group))
    .find(({ field }) => field === "copyCheck");
  if (!side) return;
  onStart();
  await besideRounds(call, group, (inner) => checkPool(inner, group, side, true));
  await besideRounds(call, group, (inner) => compareIfPossible(inner, group));
}

async function compareIfPossible(call: StandbyCall, planned: StandbyGroup): Promise<void> {
  const group = call.store.view((tx) => sameGroup(tx, planned));
  if (!call.store.view((tx) => canCheckContents(volumeView(tx), group))) return;
  try {
    await checkContents(call, group, true);
  } catch (error) {
    if (call.signal.aborted || errorCodeOf(error) !== "failedPrecondition") throw error;
    // A move is the way to leave a home that is full, or cannot read a file.
    const fields = { volume: group.names.join(", "), reason: messageOf(error) };
    call.log.warn("a standby was not compared before a move", fields);
  }
}

/** Rounds continue during `work`, because it can take long. */
async function besideRounds(
  call: StandbyCall,
  group: StandbyGroup,
  work: (call: StandbyCall) => Promise<void>,
): Promise<void> {
  const keepCopying = async (signal: AbortSignal): Promise<void> => {
    for (;;) {
      await call.clock.sleep(ROUND_MS, signal);
      if (signal.aborted) return;
      await copyOnce({ ...call, signal }, group).catch((error: unknown) => {
        if (!signal.aborted) throw error;
      });
    }
  };
  await runConcurrently(call.signal, [(signal) => work({ ...call, signal }), keepCopying], {
    untilFirst: true,
  });
  call.signal.throwIfAborted();
}
