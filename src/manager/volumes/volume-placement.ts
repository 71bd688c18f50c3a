import type { Node, Task } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withTaskLabel } from "../../model/labels/task-cause.ts";
import { mountsNamedVolume } from "../../model/task/named-volumes.ts";
import type { Scheduler } from "../../scheduler/scheduler.ts";
import { claimedHomes } from "./core/homes.ts";
import { volumeRuleOf } from "./core/volume-rule.ts";
import {
  VOLUME_HOMES,
  VOLUME_INVENTORIES,
  volumeView,
  putHome,
  STANDBYS,
} from "./volume-records.ts";
import type { Change, Store, WriteTx } from "../store/store.ts";
import { recordedIdentity } from "./core/identity.ts";
import type { VolumeView } from "./core/volume-view.ts";
import type { Restriction } from "../../scheduler/filter.ts";
import { awaitedVolumeOf, enteringVolumeOf } from "./core/pool-waits.ts";
import { poolRequestOf, preferredNodeIds, sharedPoolOn } from "./core/new-pools.ts";
import { POOL_WAIT } from "../../model/status/stored-texts.ts";

export function followVolumes(scheduler: Scheduler, store: Store): void {
  scheduler.setRestrictions((task) => store.view((tx) => restrictionOf(volumeView(tx), task)));
}

function restrictionOf(view: VolumeView, task: Task): Restriction | undefined {
  const [rule, service] = [volumeRuleOf(view, task), view.services.get(task.serviceId)];
  if (!rule || !service) return rule;
  const request = rule.homeless.length > 0 ? poolRequestOf(view, task) : undefined;
  const awaited =
    awaitedVolumeOf(view, service, task) ?? (request && enteringVolumeOf(view, request.others));
  if (awaited !== undefined)
    return { admits: () => false, explain: () => `volume ${awaited} ${POOL_WAIT}` };
  return request ? { ...rule, preference: () => preferredNodeIds(view, request) } : rule;
}

/** True if the change may let a task start that waits because of a volume. */
export function affectsVolumes(change: Change): boolean {
  if (change.kind === "service") return mountsNamedVolume(change.object.spec.task);
  // A move into a pool has failed.
  if (change.kind === "resource" && STANDBYS.isChangedBy(change))
    return STANDBYS.valuesIn([change.object]).some(({ error }) => error !== "");
  return (
    change.kind === "cluster" ||
    VOLUME_HOMES.isChangedBy(change) ||
    VOLUME_INVENTORIES.isChangedBy(change)
  );
}

/**
 * Records the homes of the task's volumes in the transaction that assigns it. Returns the task to
 * assign, or undefined if its volumes no longer let it run on the node.
 */
export function claimVolumes(tx: WriteTx, task: Task, node: Node): Task | undefined {
  if (!mountsNamedVolume(task.spec)) return task;
  const view = volumeView(tx);
  const rule = volumeRuleOf(view, task);
  if (!rule) return task;
  if (!rule.admits(node.id)) return undefined;
  const request = rule.homeless.length > 0 ? poolRequestOf(view, task) : undefined;
  const poolId = request && (sharedPoolOn(view, request, node.id) ?? task.id);
  const pooled = withTaskLabel(task, LABELS.newVolumesPool.key, poolId);
  for (const home of claimedHomes(view, rule, node)) putHome(tx, home);
  const required = rule.required.length === 0 ? undefined : rule.required.join(",");
  const data =
    required && rule.required.map((name) => recordedIdentity(view.homes.get(name))).join(",");
  const identified = withTaskLabel(pooled, LABELS.requiredData.key, data);
  return withTaskLabel(identified, LABELS.requiredVolumes.key, required);
}
