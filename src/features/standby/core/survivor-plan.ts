import { err, ok, type Result } from "../../../base/result.ts";
import { isLost } from "../../../manager/volumes/core/backup-advice.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { lastCopyProblem, poolOn } from "../../../manager/volumes/core/standby.ts";
import { offeredCopy, survivorsOf } from "../../../manager/volumes/core/survivors.ts";
import { currentHome, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Node, PoolCopy, UseCopyRequest } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";

export interface SurvivorPlan {
  readonly node: Node;
  readonly pool: PoolCopy;
  /** Those of the pool's volumes that get a home. */
  readonly names: readonly string[];
}

export function planSurvivor(
  view: VolumeView,
  { name, poolId }: UseCopyRequest,
): Result<SurvivorPlan, string> {
  const copy = survivorsOf(view, name).find((each) => each.poolId === poolId);
  const node = view.nodes.get(copy?.nodeId ?? "");
  const pool = node && view.inventoryOf(node.id)?.poolCopies.find((each) => each.poolId === poolId);
  if (!copy || !node || !pool)
    return err(
      `copy: volume ${name} has no such surviving copy: see "skein volume inspect ${name}"`,
    );
  const plan = { node, pool, names: copy.volumes };
  const problem = unreachableProblem(view, node) ?? replacementProblem(view, plan);
  return problem === undefined ? ok(plan) : err(problem);
}

/** Says which data within reach the copy would replace. */
export function replacementProblem(
  view: VolumeView,
  { node, pool, names }: SurvivorPlan,
): string | undefined {
  const problemOf = (name: string): string | undefined => {
    const home = currentHome(view, name);
    if (home?.nodeId === node.id && poolOn(view, node.id, name) === pool.poolId) return undefined;
    // It is newer than any standby. Once it is open, it is no longer listed as surviving.
    const isOpen = poolOn(view, node.id, name) === pool.poolId && isLost(view, name);
    if (isOpen || offeredCopy(view, name)?.poolId === pool.poolId) return undefined;
    if (!home || isLost(view, name)) return lastCopyProblem(view, name);
    return `volume ${name} has its data on ${home.hostname}: to replace that, run "skein volume copies export" on ${displayName(node)}, and then "skein volume import --replace"`;
  };
  return names.map(problemOf).find(Boolean);
}
