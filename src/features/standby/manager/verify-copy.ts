// The checks before a planned switch, which deletes the home's live files.

import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { canCheckContents } from "../core/content-check.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { checkContents } from "./check-contents.ts";
import { checkPool, sidesOf } from "./checks.ts";
import { sameGroup } from "./records.ts";
import { type StandbyCall, type TurnCall } from "./standby-call.ts";

/** Records whether the standby can read its copy, and whether that has the home's files. */
export async function verifyCopy(
  call: TurnCall,
  group: StandbyGroup,
  onStart: () => void,
): Promise<void> {
  const side = call.store
    .view((tx) => sidesOf(tx, group))
    .find(({ field }) => field === "copyCheck");
  if (!side) return;
  onStart();
  await call.besideRounds(() => checkPool(call, group, side, true));
  await call.besideRounds(() => compareIfPossible(call, group));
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
