import { OperationalError } from "../../../base/errors.ts";
import { usesOf } from "../../../manager/control-api/volumes.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { isMovingVolumes } from "../../../manager/volumes/core/drain.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { MoveVolumeRequest, VolumeProgress } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { LAST_WRITES_MS } from "../../../model/status/standby-status.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { manualProblem, promotionProblem } from "../core/failover-rule.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { fetchLastWrites } from "./last-round.ts";
import { moveByNewStandby } from "./move-by-standby.ts";
import { failOver, refuseFailover } from "./promote.ts";
import { prepareRewind } from "./rewind/prepare.ts";
import { keepBeforeRestore } from "./rewind/present-data.ts";
import type { Standbys } from "./standbys.ts";
import type { VolumeHistory } from "../../volumes/manager/volume-history.ts";
import { listPoints } from "./points.ts";
import { planRewind, rewindVolumes } from "./rewind/begin.ts";
import { planCopy } from "./rewind/copy-point.ts";
import { planSwitch, switchOver } from "./switch-over.ts";

export { handOver } from "./hand-over.ts";
export { HomeWatch } from "./home-watch.ts";
export { listPoints } from "./points.ts";
export { takeReleasePoint } from "./release-point.ts";
export { completeRewinds } from "./rewind/complete.ts";
export { awaitStandbys } from "./await-standbys.ts";
export { rewindProject, takeProjectPoint } from "./rewind/project-calls.ts";
export { joinPool } from "./join-pool.ts";
export { Standbys } from "./standbys.ts";
export { useSurvivor } from "./use-survivor.ts";

export function volumeHistoryOf(standbys: Standbys): VolumeHistory {
  return {
    list: listPoints,
    planRewind,
    prepareRewind: (call, targets) => prepareRewind(standbys, call, targets),
    keepBeforeRestore,
    rewind: rewindVolumes,
    planCopy,
  };
}

/** Runs `skein volume failover`. */
export async function failOverVolume(
  standbys: Standbys,
  call: CommandCall,
  name: string,
): Promise<void> {
  const group = call.store.view((tx) => {
    usesOf(tx, name);
    return groupWith(volumeView(tx), name);
  });
  if (!group?.record) return noStandby(name);
  const isAllowed = call.store.view((tx) => {
    const problem = promotionProblem(volumeView(tx), group);
    if (problem !== undefined) refuseFailover(group, problem);
    return manualProblem(volumeView(tx), group) === undefined;
  });
  if (isAllowed) await standbys.interrupt(group);
  return standbys.command(call, group.names, async (inner) => {
    // If the home cannot send, the advice to move the volume would lead nowhere.
    const canSend = await fetchLastWrites(inner, group, LAST_WRITES_MS);
    const problemOf = canSend ? manualProblem : promotionProblem;
    await failOver(inner, group, (tx, now) => problemOf(volumeView(tx), now), "command");
  });
}

/** Moves the volume by a switch to a standby. Returns false if it needs a plain move. */
export async function moveToStandby(
  standbys: Standbys,
  call: CommandCall,
  request: MoveVolumeRequest,
  onProgress: (progress: VolumeProgress) => void,
): Promise<boolean> {
  const { name, nodeId } = request;
  const group = call.store.view((tx) => groupWith(volumeView(tx), name));
  // Points share their space with the data only if that arrives as a snapshot.
  if (group?.mode === "history" && group.strays.length === 0)
    return moveByNewStandby(standbys, call, group, request, (each) =>
      onProgress({ ...each, dropsSource: true }),
    );
  if (!group || call.store.view((tx) => promotionProblem(volumeView(tx), group))) return false;
  if (nodeId === "" && !canSwitch(call, group)) return false;
  if (nodeId !== "" && nodeId !== group.record?.nodeId)
    return moveByNewStandby(standbys, call, group, request, onProgress);
  await standbys.command(call, group.names, (inner) => switchOver(inner, group, onProgress), {
    yields: true,
  });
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
