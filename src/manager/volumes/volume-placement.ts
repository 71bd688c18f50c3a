import type { Node, Task } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withTaskLabel } from "../../model/labels/task-cause.ts";
import { mountsNamedVolume } from "../../model/task/named-volumes.ts";
import type { Scheduler } from "../../scheduler/scheduler.ts";
import { claimedHomes } from "./core/homes.ts";
import { volumeRuleOf } from "./core/volume-rule.ts";
import { VOLUME_HOMES, VOLUME_INVENTORIES, volumeView, putHome } from "./volume-records.ts";
import type { Change, Store, WriteTx } from "../store/store.ts";
import { recordedIdentity } from "./core/identity.ts";

export function followVolumes(scheduler: Scheduler, store: Store): void {
  scheduler.setRestrictions((task) => store.view((tx) => volumeRuleOf(volumeView(tx), task)));
}

/** True if the change may let a task start that waits because of a volume. */
export function affectsVolumes(change: Change): boolean {
  if (change.kind === "service") return mountsNamedVolume(change.object.spec.task);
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
  for (const home of claimedHomes(view, rule, node)) putHome(tx, home);
  const required = rule.required.length === 0 ? undefined : rule.required.join(",");
  const data =
    required && rule.required.map((name) => recordedIdentity(view.homes.get(name))).join(",");
  const identified = withTaskLabel(task, LABELS.requiredData.key, data);
  return withTaskLabel(identified, LABELS.requiredVolumes.key, required);
}
