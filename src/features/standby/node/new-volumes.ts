import type { Task } from "../../../model/generated/types.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isAnchor, namedVolumesOf, requiredVolumesOf } from "../../../model/task/named-volumes.ts";
import type { EngineVolumes } from "../../../worker/engine/engine.ts";
import type { Pools } from "./pools.ts";
import { createsInPool } from "../../../model/task/pool-mode.ts";
import { isPoolId } from "../../../model/task/pools.ts";

export interface NewVolumes {
  /** The pool of the task's other volumes, that of its project, or a new one. */
  readonly poolId: string;
  readonly labelsByName: ReadonlyMap<string, Labels>;
}

/**
 * Returns the volumes to create in a pool before the task starts. If the engine created them, the
 * leader would have to restart the task for their move.
 */
export async function newVolumesOf(
  volumes: Pick<EngineVolumes, "inspect">,
  pools: Pick<Pools, "inspect">,
  task: Task,
  signal: AbortSignal,
): Promise<NewVolumes | undefined> {
  if (!createsInPool(task)) return undefined;
  const labelsByName = new Map<string, Labels>();
  let poolId: string | undefined;
  for (const { name, path, mount } of namedVolumesOf(task)) {
    if (path !== undefined || isAnchor(name)) continue;
    const volume = await volumes.inspect(name, signal);
    if (volume?.isSuperseded === false) poolId ??= volume.poolId;
    // A required volume that is missing makes the task fail.
    if (!volume && requiredVolumesOf(task).includes(name)) return undefined;
    if (!volume) labelsByName.set(name, mount.volumeOptions?.labels ?? {});
  }
  return labelsByName.size === 0
    ? undefined
    : { poolId: poolId ?? (await assignedPoolOf(pools, task, signal)), labelsByName };
}

/** Since the task's assignment, its project's pool may have become a standby or a superseded copy. */
async function assignedPoolOf(
  pools: Pick<Pools, "inspect">,
  task: Task,
  signal: AbortSignal,
): Promise<string> {
  const id = LABELS.newVolumesPool.read(task.annotations.labels) ?? task.id;
  if (id === task.id || !isPoolId(id)) return task.id;
  const isOpen = await pools.inspect(id, signal).then(
    (state) =>
      !state ||
      (state.hasVolumes && state.names.some((name) => !state.mark.supersededNames.includes(name))),
    () => false,
  );
  return isOpen ? id : task.id;
}
