import { precondition } from "../../../manager/validation/refuse.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { MoveVolumeRequest, VolumeProgress } from "../../../model/generated/types.ts";
import { untilInventory, type CommandCall } from "../../volumes/manager/command-call.ts";
import { moveReporter, warnOfLoss } from "../../volumes/manager/move-progress.ts";
import { moveVolume } from "../../volumes/manager/move.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { hostGroupOf } from "../core/relocation.ts";
import { relocate } from "./relocate.ts";
import { homeNodeOf } from "./standby-call.ts";
import type { Standbys } from "./standbys.ts";
import { historyRecordOf } from "../../../manager/volumes/core/history.ts";
import { pointsText } from "../../../model/status/history-status.ts";

/** Runs `skein volume move --join`. After an interruption between its two steps, a repetition takes the second. */
export async function joinPool(
  standbys: Standbys,
  call: CommandCall,
  request: MoveVolumeRequest,
  onProgress: (progress: VolumeProgress) => void,
): Promise<void> {
  const before = planJoin(call, request);
  const home = homeNodeOf(call, before.host);
  const history = call.store.view((tx) => historyRecordOf(volumeView(tx), request.name));
  if (history?.count)
    warnOfLoss(request, `this gives up its history, ${pointsText(history)}`, onProgress);
  let moved: VolumeProgress | undefined;
  if (before.group.homeId !== home.id) {
    // The client ends the call at the step "moved".
    await moveVolume(call, { ...request, join: false }, (each) => {
      if (each.step === "moved") moved = each;
      else if (each.step !== "warning") onProgress(each);
    });
    await untilInventory(call, home, (view) => !!groupWith(view, request.name)?.record);
  }
  const { group, host } = planJoin(call, request);
  const report = moveReporter(call, { ...group, source: home }, home, 0, onProgress);
  report("pooling");
  const move = { id: host.poolId, names: group.names, others: [host] };
  await standbys.command(
    call,
    group.names,
    (inner) => relocate(inner, group, move, () => undefined),
    { yields: true },
  );
  if (moved && !moved.isSwapped) onProgress(moved);
  else report("moved");
}

function planJoin(
  { store }: CommandCall,
  { name, nodeId }: MoveVolumeRequest,
): Readonly<Record<"group" | "host", StandbyGroup>> {
  return store.view((tx) => {
    const refuse = (reason: string): never =>
      precondition(`volume ${name} cannot join a pool, because ${reason}`);
    const group = groupWith(volumeView(tx), name) ?? refuse("it has neither a standby nor history");
    const host = hostGroupOf(volumeView(tx), group, nodeId || group.homeId);
    return host.ok ? { group, host: host.value } : refuse(host.error);
  });
}
