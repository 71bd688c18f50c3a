import { messageOf } from "../../../base/errors.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { leavesStoppingHome } from "../core/failover-rule.ts";
import { standbyGroups } from "../core/groups.ts";
import { ignoreOperational, type TurnCall } from "./standby-call.ts";
import type { Standbys } from "./standbys.ts";
import { switchOver } from "./switch-over.ts";

const ignore = (): void => undefined;

/** Moves a node's volumes to their standbys before its daemon stops. Those that cannot move stay. */
export async function handOver(
  standbys: Standbys,
  call: CommandCall,
  nodeId: string,
): Promise<void> {
  const groups = call.store.view((tx) => {
    const view = volumeView(tx);
    return standbyGroups(view).filter(
      (each) => each.homeId === nodeId && leavesStoppingHome(view, each),
    );
  });
  const moves = groups.map((group) => {
    const move = (inner: TurnCall): Promise<void> =>
      switchOver(inner, group, ignore, { onStopped: ignore });
    return standbys.command(call, group.names, move, { yields: true }).catch((error: unknown) => {
      ignoreOperational(error);
      const fields = { volume: group.names.join(", "), nodeId, reason: messageOf(error) };
      call.log.warn("volumes stay on a node whose daemon stops", fields);
    });
  });
  await Promise.all(moves);
  call.signal.throwIfAborted();
}
