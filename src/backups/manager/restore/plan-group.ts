import type { ReadTx } from "../../../manager/store/store.ts";
import { precondition, orPrecondition } from "../../../manager/validation/refuse.ts";
import type {
  Node,
  RestoreItem,
  RestoreProgress,
  RestoreVolumesRequest,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { VolumeUse } from "../../../volumes/core/copies.ts";
import { directoryPath, occupiedProblem } from "../../../volumes/core/directories.ts";
import { stoppableUses } from "../../../volumes/core/move-plan.ts";
import { innerDirectories, restartedServices, type DataGroup } from "../../core/restore-plan.ts";
import { usesByName } from "../../../volumes/core/summaries.ts";
import { isExternalOn, supersededIdsOf } from "../../../volumes/core/volume-view.ts";
import { BACKUP_RECORDS } from "../../../volumes/manager/backup-records.ts";
import { firstWithRoom, followerTasks } from "../../../volumes/manager/choose-target.ts";
import type { CommandCall } from "../../../volumes/manager/command-call.ts";
import { optionalNode, summaryIn } from "../../../volumes/manager/record-routes.ts";
import { volumeView } from "../../../volumes/manager/volume-records.ts";
import { accessOf } from "../backup-call.ts";
import type { BackupSeams } from "../seams.ts";
import type { ChosenBackup } from "../../core/instants.ts";
import { isLost } from "../../../volumes/core/backup-advice.ts";
import { listNames } from "../../../base/text.ts";
import { restoreTargets } from "../../core/restore-targets.ts";
import { isReadOnly } from "../settings.ts";

export interface RestoreCall extends CommandCall {
  readonly seams: BackupSeams;
  readonly request: RestoreVolumesRequest;
  readonly report: (progress: Partial<RestoreProgress>) => void;
}

export interface GroupPlan {
  readonly items: readonly RestoreItem[];
  /** Includes the directories inside the items. */
  readonly names: readonly string[];
  readonly target: Node;
}

/** Chooses the node, and reports the plan. Changes nothing. */
export async function planGroup(
  call: RestoreCall,
  backups: readonly ChosenBackup[],
  group: DataGroup,
): Promise<GroupPlan> {
  const { store, request, clock, report } = call;
  const found = backups.map((each) => itemOf(call, each));
  const names = [...new Set(found.flatMap(({ name, inner }) => [name, ...Object.keys(inner)]))];
  const tasks = followerTasks({ names, services: group.services }, clock.wallMs());
  const { nodes, warning: unfit } = store.view((tx) => {
    const node = optionalNode(tx, request.nodeId);
    return orPrecondition(
      restoreTargets(volumeView(tx), { names, group: group.names, tasks, node }),
    );
  });
  const copies = found.flatMap(({ name, path, snapshot }) =>
    path === "" ? { name, bytes: snapshot?.bytes ?? 0 } : [],
  );
  const target = await firstWithRoom(call, nodes, { copies, nodeId: "", replace: false });
  const note = unfit || store.view((tx) => partialText(tx, names, group));
  const mayReplace = (name: string): boolean =>
    (!request.lost && request.newName === "") ||
    store.view((tx) => supersededIdsOf(volumeView(tx), name).includes(target.id));
  const plan = {
    names,
    target,
    items: found.map((item) => ({ ...item, replace: mayReplace(item.name) })),
  };
  store.view((tx) => checkPlan(tx, request, plan));
  const services = store.view((tx) => restartedServices(volumeView(tx), names, target));
  for (const { name, snapshot, warning } of backups) {
    const message = [warning, note].filter(Boolean).join("; ");
    report({ step: "planned", name, snapshot, hostname: displayName(target), services, message });
  }
  return plan;
}

/** Returns the uses that must stop. Runs again after the download, during which anything may change. */
export function checkPlan(
  tx: ReadTx,
  { lost, newName }: RestoreVolumesRequest,
  { items, names, target }: GroupPlan,
): readonly VolumeUse[] {
  const view = volumeView(tx);
  if (newName !== "" && summaryIn(tx, newName).copies.length > 0)
    precondition(`--as: volume ${newName} exists: choose another name`);
  for (const { name } of items) {
    if (lost && !isLost(view, name)) precondition(`volume ${name} is back, and was left as it is`);
    if (isExternalOn(view, target.id, name))
      precondition(
        `${displayName(target)} has a volume ${name} with a driver or options: use --as`,
      );
    const problem = occupiedProblem(view, target, name);
    if (problem !== undefined) precondition(problem);
  }
  const uses = usesByName(view);
  return names.flatMap((name) =>
    orPrecondition(stoppableUses(view, name, target, uses.get(name) ?? [])),
  );
}

/** Volumes that were saved at one instant share a task, and may be parts of one database. */
function partialText(tx: ReadTx, names: readonly string[], group: DataGroup): string {
  const timesOf = (name: string): readonly number[] =>
    [BACKUP_RECORDS.get(tx, name)?.last?.timeMs ?? []].flat();
  const times = names.flatMap(timesOf);
  const others = group.names.filter(
    (name) => !names.includes(name) && timesOf(name).some((ms) => times.includes(ms)),
  );
  return others.length === 0
    ? ""
    : `its service also uses ${listNames(others)}, which this command does not restore`;
}

function itemOf(
  call: RestoreCall,
  { name, source, snapshot }: ChosenBackup,
): Omit<RestoreItem, "replace"> {
  const { store } = call;
  const record = store.view((tx) => BACKUP_RECORDS.get(tx, source));
  const repository = accessOf(call, source);
  return store.view((tx) => {
    const view = volumeView(tx);
    const path = directoryPath(view, name);
    if (source === name && record?.path && path === "")
      precondition(
        `${record.path} is no longer a directory of a project: run "skein up" first, or use --as`,
      );
    const inner = Object.fromEntries(
      innerDirectories(view, name).map((each) => [each, directoryPath(view, each)]),
    );
    // With a project's labels, the new volume would be removed with that project.
    const labels = source === name ? (record?.labels ?? {}) : {};
    return { name, repository, snapshot, path, inner, labels, isRehearsal: isReadOnly(tx) };
  });
}
