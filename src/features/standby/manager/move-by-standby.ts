import { messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { isSetAside } from "../../../manager/volumes/core/targets.ts";
import { hasCopy } from "../../../manager/volumes/core/volume-view.ts";
import { volumeView, releaseStandby } from "../../../manager/volumes/volume-records.ts";
import type { MoveVolumeRequest, Node, VolumeProgress } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { candidateTargets } from "../../volumes/manager/choose-target.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { moveReporter } from "../../volumes/manager/move-progress.ts";
import { imagesOf, measure, movePlanOf } from "../../volumes/manager/move.ts";
import { type StandbyGroup } from "../core/groups.ts";
import { startObstacle } from "../core/start-obstacle.ts";
import { appoint } from "./choose.ts";
import { requireCurrentHome } from "./compare.ts";
import { withNewStandby } from "./records.ts";
import { measurePool, type TurnCall } from "./standby-call.ts";
import type { Standbys } from "./standbys.ts";
import { switchOver } from "./switch-over.ts";

/**
 * Makes the request's node the standby, and switches to it. Unlike a plain move, this leaves no superseded
 * copy, and needs no second restart. Returns false, with the group unchanged, if the node cannot be its standby.
 */
export async function moveByNewStandby(
  standbys: Standbys,
  outer: CommandCall,
  planned: StandbyGroup,
  request: MoveVolumeRequest,
  onProgress: (progress: VolumeProgress) => void,
): Promise<boolean> {
  const { store, relay, clock, log } = outer;
  const plan = store.view((tx) => movePlanOf(tx, request));
  const needs = { ...request, ...plan, sourceId: plan.source.id };
  const [node] = store.view((tx) => candidateTargets(tx, needs, clock.wallMs()));
  if (!node || !deepEqual(plan.names.toSorted(), planned.names)) return false;
  if (!store.view((tx) => canBeStandby(tx, planned, node, request))) return false;
  const move = async (call: TurnCall): Promise<boolean> => {
    const sizes = await call.besideRounds(() => measure(call, plan));
    const bytes = sizes.reduce((sum, each) => sum + each.bytes, 0);
    const report = moveReporter(call, plan, node, bytes, onProgress);
    report("pulling");
    await call.besideRounds(() =>
      relay.call(node, { action: "pull", images: imagesOf(plan) }, call.signal),
    );
    const group = await requireCurrentHome(call, planned);
    const { usedBytes } = await measurePool(call, group);
    let fault: unknown;
    try {
      const offers = new Set([{ node, leftBytes: 0 }]);
      const onBytes = (count: number): void => report("copying", count);
      await appoint(call, group, offers, usedBytes, (error) => (fault = error), onBytes);
    } catch (error) {
      if (call.signal.aborted || error !== fault) throw error;
      log.warn("the target of a move took no pool", { nodeId: node.id, reason: messageOf(error) });
      return false;
    }
    const copied = store.view((tx) => withNewStandby(tx, group));
    await switchOver(call, copied, (progress) => {
      if (progress.step !== "pulling") onProgress(progress);
    });
    // Its points may outlast the pool that can prove that it has no other writes.
    await call.update((tx) => releaseStandby(tx, group.record?.id ?? "", "a move has replaced it"));
    return true;
  };
  return standbys.command(outer, planned.names, move, { yields: true });
}

/** The switch renames a superseded copy on the node. Only a plain move overwrites it, as `--replace` asks. */
function canBeStandby(
  tx: ReadTx,
  group: StandbyGroup,
  node: Node,
  { replace }: MoveVolumeRequest,
): boolean {
  const isFree = (name: string): boolean =>
    hasCopy(volumeView(tx), node.id, name) === false ||
    (!replace && isSetAside(volumeView(tx), node, name));
  return (
    group.mode !== undefined &&
    group.refusal === undefined &&
    hasFeature(node, group.mode === "history" ? FEATURES.history : FEATURES.standby) &&
    startObstacle(volumeView(tx), group, node) === undefined &&
    group.names.every(isFree)
  );
}
