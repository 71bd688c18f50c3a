import { orPrecondition } from "../../../../manager/validation/refuse.ts";
import type { RestoreProgress, RestoreVolumesRequest } from "../../../../model/generated/types.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { firstWithRoom, followerTasks } from "../../../volumes/manager/choose-target.ts";
import type { CommandCall } from "../../../volumes/manager/command-call.ts";
import { checkReplaceable, optionalNode } from "../../../../manager/control-api/volumes.ts";
import { VOLUME_HOMES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import { partialText, planOn, restoredVolume, type GroupPlan } from "../../core/group-plan.ts";
import type { ChosenBackup } from "../../core/instants.ts";
import { restartedServices, type DataGroup } from "../../core/restore-plan.ts";
import { restoreTargets } from "../../core/restore-targets.ts";
import { accessOf } from "../backup-call.ts";
import type { BackupSeams } from "../seams.ts";
import { isReadOnly, settingsOf } from "../settings.ts";
import { isLost } from "../../../../manager/volumes/core/backup-advice.ts";
import { leftPointsText } from "../../../../manager/volumes/core/history.ts";

export interface RestoreCall extends CommandCall {
  readonly seams: BackupSeams;
  readonly request: RestoreVolumesRequest;
  readonly report: (progress: Partial<RestoreProgress>) => void;
}

/** Chooses the node, and reports the plan. Changes nothing. */
export async function planGroup(
  call: RestoreCall,
  backups: readonly ChosenBackup[],
  group: DataGroup,
): Promise<GroupPlan> {
  const { store, request, clock, report } = call;
  const found = backups.map(({ name, source, snapshot }) => ({
    snapshot,
    repository: accessOf(call, source),
    isRehearsal: store.view(isReadOnly),
    ...orPrecondition(store.view((tx) => restoredVolume(volumeView(tx), name, source))),
    ...(request.newName !== "" && { labels: request.labels }),
  }));
  const names = [...new Set(found.flatMap(({ name, inner }) => [name, ...Object.keys(inner)]))];
  for (const name of names) store.view((tx) => checkReplaceable(tx, name));
  const tasks = followerTasks({ names, services: group.services }, clock.wallMs());
  const { nodes, warning: unfit } = store.view((tx) => {
    const node = optionalNode(tx, request.nodeId);
    const needs = { names, group: group.names, tasks, node, spreads: settingsOf(tx).isRestoring };
    return orPrecondition(restoreTargets(volumeView(tx), needs));
  });
  const copies = found.flatMap(({ name, path, snapshot }) =>
    path === "" ? { name, bytes: snapshot.bytes } : [],
  );
  // A container on the original's node can mount both it and the copy of `--as`.
  const besideId =
    request.newName && store.view((tx) => VOLUME_HOMES.get(tx, request.names[0] ?? "")?.nodeId);
  const ranked = nodes.toSorted((a, b) => Number(b.id === besideId) - Number(a.id === besideId));
  const target = await firstWithRoom(call, ranked, { copies, nodeId: "", replace: false });
  return store.view((tx) => {
    const view = volumeView(tx);
    const plan = orPrecondition(planOn(view, request, { items: found, names, target }));
    const note = unfit || partialText(view, names, group);
    const services = restartedServices(view, names, target);
    for (const { name, snapshot, warning } of backups) {
      const staysInPool = plan.items.some((item) => item.name === name && item.keepsPool);
      const points =
        isLost(view, name) || staysInPool ? "" : leftPointsText(view, name, target, group.services);
      const message = [warning, note, points].filter(Boolean).join("; ");
      report({ step: "planned", name, snapshot, hostname: displayName(target), services, message });
    }
    return plan;
  });
}
