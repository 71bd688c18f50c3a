// A surviving copy is a pool that a node reports and the cluster does not use, as after a leave or a restore.
// Any node can claim one, so only a user's command turns it into a volume.

import type { Node, PoolCopy, SurvivingCopy } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import { survivorText, useCommand } from "../../../model/status/survivor-text.ts";
import { isReplacedName } from "../../../model/task/replaced-name.ts";
import { instantText } from "../../../model/time.ts";
import { backupWith, isLost } from "./backup-advice.ts";
import { MAX_LAG_MS, poolOn, standbyRecordOf } from "./standby.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

/** Returns the volume's surviving copies, the newest first. */
export function survivorsOf(view: VolumeView, name: string): readonly SurvivingCopy[] {
  const copies = view.nodes
    .all()
    .flatMap((node) =>
      (view.inventoryOf(node.id)?.poolCopies ?? [])
        .filter((pool) => pool.names.includes(name) && isUnused(view, node, pool, name))
        .map((pool) => describe(node, pool)),
    )
    .sort((left, right) => right.copiedMs - left.copiedMs);
  // Without a home, the next task would start empty, whatever the backups have.
  const backupMs = currentHome(view, name) && backupWith(view, name)?.last?.timeMs;
  const offered = copies.find((copy) => isBetter(view, name, copy, backupMs ?? 0));
  return copies.map((copy) => ({ ...copy, isOffered: copy === offered }));
}

/** Lists each pool once, with only the volumes that the cluster does not use from it. */
export function allSurvivors(view: VolumeView): readonly SurvivingCopy[] {
  return view.nodes.all().flatMap((node) =>
    (view.inventoryOf(node.id)?.poolCopies ?? []).flatMap((pool) => {
      const names = pool.names.filter((name) => isUnused(view, node, pool, name));
      return names.length > 0 ? describe(node, { ...pool, names }) : [];
    }),
  );
}

export function offeredCopy(view: VolumeView, name: string): SurvivingCopy | undefined {
  return survivorsOf(view, name).find(({ isOffered }) => isOffered);
}

/** Returns the copy that a restore of this backup would pass over. */
export function copyNewerThan(
  view: VolumeView,
  name: string,
  backupMs: number,
): SurvivingCopy | undefined {
  return survivorsOf(view, name).find((copy) => isBetter(view, name, copy, backupMs));
}

/** Returns the first of the ways out for a volume whose home is lost, or "". */
export function survivorAdvice(view: VolumeView, name: string): string {
  const copy = offeredCopy(view, name);
  return copy
    ? `run "${useCommand(name, copy)}" to use the copy on ${copy.hostname} from ${instantText(copy.copiedMs)}, or `
    : "";
}

/** Says why a volume without a home must wait. `plainIds` are the nodes whose engine has it, of an unknown age. */
export function survivorChoice(
  view: VolumeView,
  name: string,
  plainIds: readonly string[],
): string | undefined {
  const copy = offeredCopy(view, name);
  if (!copy) return undefined;
  const others = plainIds
    .map((id) => nodeArgument(view, id))
    .map(
      (node) =>
        `"skein volume choose ${name} ${node}" to use the volume on ${node}, which is newer if that host was the last home`,
    );
  const use = `"${useCommand(name, copy)}" to use`;
  const ways =
    others.length > 0
      ? [...others, `${use} the copy`]
      : [`${use} it`, `"skein volume forget ${name}" to start with an empty volume`];
  return `volume ${name} has no home, and ${survivorText(copy)}: run ${ways.join(", or ")}`;
}

function describe(node: Node, { poolId, copiedMs, names, isDamaged }: PoolCopy): SurvivingCopy {
  const volumes = names.filter((name) => !isReplacedName(name));
  return {
    poolId,
    nodeId: node.id,
    hostname: displayName(node),
    copiedMs,
    volumes,
    isDamaged,
    isOffered: false,
  };
}

function isUnused(view: VolumeView, { id }: Node, { poolId }: PoolCopy, name: string): boolean {
  if (isReplacedName(name) || poolOn(view, id, name) === poolId) return false;
  const own = standbyRecordOf(view, name);
  // A restored record may be from before the first round.
  if (own?.nodeId === id && own.poolId === poolId) return own.snapshot === "" && isLost(view, name);
  const record = view.standbys?.().find((each) => each.nodeId === id && each.poolId === poolId);
  // A standby that was given up while it was away waits for the home, which may never return.
  return !record || (record.releaseReason !== "" && isLost(view, name));
}

/** True if the volume lacks its data, and the copy has more of it than the standby and the backup. */
function isBetter(
  view: VolumeView,
  name: string,
  { nodeId, copiedMs }: SurvivingCopy,
  backupMs: number,
): boolean {
  const forgottenMs = view.homes.get(name)?.forgottenMs ?? 0;
  if (copiedMs <= Math.max(backupMs, forgottenMs)) return false;
  if (!currentHome(view, name)) return forgottenMs === 0;
  if (!isLost(view, name) || !isUp(view.nodes.get(nodeId))) return false;
  const standby = standbyRecordOf(view, name);
  const node = standby?.names.includes(name) === true ? view.nodes.get(standby.nodeId) : undefined;
  if (!standby || !node) return true;
  if (!isUp(node)) return copiedMs >= standby.copiedMs;
  // The standby had its rounds until the home went away, so no claim overrules it.
  if (!standby.isRestored && Math.abs(standby.awaySinceMs - standby.copiedMs) <= MAX_LAG_MS)
    return false;
  // A restored record is older than the pool, and its standby may have been replaced since.
  const pool = view
    .inventoryOf(node.id)
    ?.poolCopies.find(({ poolId }) => poolId === standby.poolId);
  return copiedMs > Math.max(standby.copiedMs, pool?.copiedMs ?? 0);
}
