import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { makeVolumeChunk } from "../../../model/generated/types.ts";
import { untilInventory } from "../../volumes/manager/command-call.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { evictedNames } from "../core/relocation.ts";
import { homeNodeOf, poolOrder, type TurnCall } from "./standby-call.ts";

/**
 * Turns the data that restores have replaced into plain volumes of the home, because a pool with other
 * volumes cannot become the standby. If the home refuses, as on a full disk, the switch leaves a superseded copy.
 */
export async function evictReplaced(
  call: TurnCall,
  group: StandbyGroup,
  onStart: () => void,
): Promise<void> {
  const { store, relay, locks, log, signal } = call;
  const home = homeNodeOf(call, group);
  const names = store.view((tx) => evictedNames(volumeView(tx), group));
  if (names.length === 0) return;
  onStart();
  try {
    await locks.whileLocked(names, signal, async () => {
      const permission = [makeVolumeChunk({ isEnd: true })];
      const order = poolOrder("pool-relocate", { id: "" }, names);
      await call.besideRounds(() => relay.call(home, order, signal, permission));
      await untilInventory(call, home, (view) => evictedNames(view, group).length === 0);
    });
  } catch (error) {
    if (errorCodeOf(error) !== "failedPrecondition") throw error;
    log.warn("replaced volumes stay in their pool", { nodeId: home.id, reason: messageOf(error) });
  }
}
