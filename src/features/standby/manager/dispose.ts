import { precondition } from "../../../manager/validation/refuse.ts";
import { isLost } from "../../../manager/volumes/core/backup-advice.ts";
import { historyKey } from "../../../manager/volumes/core/history.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { condemned } from "../../../manager/volumes/core/standby-state.ts";
import { currentHome, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { HISTORIES, STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Node, Standby } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isReplacedNameOf } from "../../../model/task/replaced-name.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { disposalOf, type CopyEvidence } from "../core/disposal.ts";
import { describePool } from "./compare.ts";
import { hasAwaitedPoints } from "./history/former-pools.ts";
import type { PointHolder } from "./points.ts";
import { changeRecord } from "./records.ts";
import { ignoreOperational, poolOrder } from "./standby-call.ts";
import { directoryNameOf } from "../../../model/task/origins.ts";

/** Ends a record that no home names. It stays while its node is away, or has points to hand over. */
export async function disposeOfCopy(call: CommandCall, record: Standby): Promise<void> {
  const { id, nodeId, poolId } = record;
  const node = call.store.view((tx) => tx.nodes.get(nodeId));
  if (node) {
    if (call.store.view((tx) => unreachableProblem(volumeView(tx), node))) return;
    const isInCommand = (): boolean => record.names.some((name) => call.locks.has(name));
    const wasInCommand = isInCommand();
    const { action, reason } = disposalOf(record, await evidenceOf(call, node, record));
    if (action === "wait") precondition(reason);
    if (action === "keep") {
      // The command may be about to remove the volumes.
      if (wasInCommand || isInCommand()) return;
      const volume = record.names.join(", ");
      call.log.warn("kept a former standby's copy", { volume, nodeId, reason });
    } else if (action === "delete") {
      await call.update((tx) => changeRecord(tx, record, (each) => condemned(each, reason)));
      await call.relay.call(node, poolOrder("pool-discard", { id: poolId }), call.signal);
    }
    if (action !== "delete" && record.deletionReason !== "")
      await call.update((tx) => changeRecord(tx, record, (each) => condemned(each, "")));
  }
  await call.update((tx) => {
    STANDBYS.remove(tx, id);
    // A pool with volumes stays, and so do its points.
    if (!Object.values(volumeView(tx).inventoryOf(nodeId)?.pools ?? {}).includes(poolId))
      HISTORIES.remove(tx, historyKey(nodeId, poolId));
  });
}

async function evidenceOf(call: CommandCall, node: Node, record: Standby): Promise<CopyEvidence> {
  const { store } = call;
  const isAwaited = await hasAwaitedPoints(call, record);
  const copy = await describePool(call, node, record.poolId);
  const names = record.names.length > 0 ? record.names : (copy?.names ?? []);
  const needsProof = !isAwaited && (copy ?? record).snapshot !== "" && !copy?.history.length;
  const pools = needsProof ? store.view((tx) => homePools(volumeView(tx), names)) : [];
  const homes = await Promise.all(
    pools.map(async (pool) => {
      const asked = describePool(call, pool.node, pool.poolId);
      // The present home usually has the proof, so it is worth another attempt.
      const facts = await (pool.isPresent ? asked : asked.catch(ignoreOperational));
      return { host: displayName(pool.node), lineage: facts?.history ?? [] };
    }),
  );
  call.signal.throwIfAborted();
  return store.view((tx) => {
    const view = volumeView(tx);
    const stored = names.flatMap((name) => view.homes.get(name) ?? []);
    const hasLostHome = stored.some(
      ({ name, forgottenMs }) =>
        // The data of a converted volume may have returned to its path.
        !currentHome(view, directoryNameOf(name) ?? "") &&
        (forgottenMs > record.copiedMs || isLost(view, name)),
    );
    return { copy, homes, hasVolumes: stored.length > 0, hasLostHome, hasAwaitedPoints: isAwaited };
  });
}

interface HomePool extends PointHolder {
  readonly isPresent: boolean;
}

/** Any node can claim a pool, so only those count that the store has as present or former homes. */
function homePools(view: VolumeView, names: readonly string[]): readonly HomePool[] {
  const presentIds = names.flatMap((name) => currentHome(view, name)?.nodeId ?? []);
  const formerIds = names.flatMap((name) => view.homes.get(name)?.supersededNodeIds ?? []);
  const isOwn = (volume: string): boolean =>
    names.some((name) => volume === name || isReplacedNameOf(name, volume));
  return [...new Set([...presentIds, ...formerIds])].flatMap((id) => {
    const node = view.nodes.get(id);
    const isPresent = presentIds.includes(id);
    if (!node || (!isPresent && unreachableProblem(view, node))) return [];
    const poolIds = Object.entries(view.inventoryOf(id)?.pools ?? {}).flatMap(([volume, poolId]) =>
      isOwn(volume) ? poolId : [],
    );
    return [...new Set(poolIds)].map((poolId) => ({ node, poolId, isPresent }));
  });
}
