import { OperationalError } from "../../../base/errors.ts";
import { usesOf } from "../../../manager/control-api/volumes.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { isMovingVolumes } from "../../../manager/volumes/core/drain.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { MoveVolumeRequest, VolumeProgress } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { manualProblem, promotionProblem } from "../core/failover-rule.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { canSend } from "../core/next-step.ts";
import { failOver } from "./promote.ts";
import { copyOnce } from "./round.ts";
import type { Standbys } from "./standbys.ts";
import { planSwitch, switchOver } from "./switch-over.ts";
import type { StandbyCall } from "./standby-call.ts";

export { HomeWatch } from "./home-watch.ts";
export { Standbys } from "./standbys.ts";
export { useSurvivor } from "./use-survivor.ts";

const LAST_WRITES_MS = 20_000;

/** Runs `skein volume failover`. */
export function failOverVolume(standbys: Standbys, call: CommandCall, name: string): Promise<void> {
  const group = call.store.view((tx) => {
    usesOf(tx, name);
    return groupWith(volumeView(tx), name);
  });
  if (!group?.record) return noStandby(name);
  return standbys.command(call, group.names, async (inner) => {
    await fetchLastWrites(inner, group);
    await failOver(inner, group, (tx, now) => manualProblem(volumeView(tx), now));
  });
}

/** A home whose services have stopped may still be able to send. If it cannot, the failover goes on. */
async function fetchLastWrites(call: StandbyCall, group: StandbyGroup): Promise<void> {
  const isPossible = call.store.view((tx) => {
    const view = volumeView(tx);
    return canSend(view, group) && manualProblem(view, group) === undefined;
  });
  if (!isPossible) return;
  await withDeadline(call.clock, LAST_WRITES_MS, call.signal, (signal) =>
    copyOnce({ ...call, signal }, group),
  ).catch((error: unknown) => {
    if (call.signal.aborted || !(error instanceof OperationalError)) throw error;
  });
}

/** Moves the volume to its standby, unless the request names another node or the standby cannot take it. */
export async function moveToStandby(
  standbys: Standbys,
  call: CommandCall,
  { name, nodeId }: MoveVolumeRequest,
  onProgress: (progress: VolumeProgress) => void,
): Promise<boolean> {
  const group = call.store.view((tx) => {
    const found = groupWith(volumeView(tx), name);
    return found && promotionProblem(volumeView(tx), found) === undefined ? found : undefined;
  });
  if (!group || (nodeId === "" ? !canSwitch(call, group) : nodeId !== group.record?.nodeId))
    return false;
  await standbys.command(call, group.names, (inner) => switchOver(inner, group, onProgress));
  return true;
}

function canSwitch({ store, clock }: CommandCall, group: StandbyGroup): boolean {
  return store.view((tx) => {
    try {
      planSwitch(tx, group, clock.wallMs());
      return !isMovingVolumes(tx.nodes.get(group.record?.nodeId ?? ""));
    } catch (error) {
      if (error instanceof OperationalError) return false;
      throw error;
    }
  });
}

function noStandby(name: string): never {
  return precondition(
    `volume ${name} has no standby: set ${LABELS.standby.key} on its service while its home is running`,
  );
}
