import { OperationalError, errorCodeOf } from "../../../../base/errors.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { invalid, notFound, precondition } from "../../../../manager/validation/refuse.ts";
import {
  makeRestoreProgress,
  type Node,
  type RestoreProgress,
  type RestoreVolumesRequest,
} from "../../../../model/generated/types.ts";
import { isDown, isUp } from "../../../../model/node/condition.ts";
import { volumeNameProblem } from "../../../../model/task/named-volumes.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { returnedHost } from "../../../../manager/volumes/core/identity.ts";
import { inventoryProblem } from "../../../../manager/volumes/core/problems.ts";
import {
  innerDirectories,
  runningPeersProblem,
  survivorProblem,
  turnsOf,
  type DataGroup,
} from "../../core/restore-plan.ts";
import type { GroupPlan } from "../../core/group-plan.ts";
import type { ChosenBackup } from "../../core/instants.ts";
import { BACKUP_RECORDS, BACKUP_SETTINGS } from "../../../../manager/volumes/backup-records.ts";
import { untilStored, type CommandCall } from "../../../volumes/manager/command-call.ts";
import { VOLUME_HOMES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import type { BackupSeams } from "../seams.ts";
import { settingsOf } from "../settings.ts";
import { planGroup, type RestoreCall } from "./plan-group.ts";
import { restoreGroup } from "./restore-group.ts";
import { isLost, livingHomeProblem } from "../../../../manager/volumes/core/backup-advice.ts";
import { chooseBackups, forgetAdvice } from "./choose-backups.ts";
import { withoutNewerCopies } from "./newer-copies.ts";
import { choosePoints, restorePoints } from "./restore-points.ts";
import type { OpenHistory } from "../../../volumes/manager/volume-history.ts";

const MAX_NAMES = 1000;
/** Above the time after which an adopted node that does not connect is down. */
const SETTLE_MS = 150_000;

export interface RestoreCommand extends CommandCall {
  readonly openHistory: OpenHistory;
}

/** A turn that fails is reported, and does not keep the later ones from being restored. */
export async function restoreVolumes(
  command: RestoreCommand,
  seams: BackupSeams,
  request: RestoreVolumesRequest,
  onProgress: (progress: RestoreProgress) => void,
): Promise<void> {
  const { store, signal, openHistory } = command;
  const history = request.usePoints ? await openHistory() : undefined;
  store.view((tx) => checkRequest(tx, request));
  const failed = new Set<string | undefined>();
  const restored = new Set<string | undefined>();
  let isSwitching = false;
  const report: RestoreCall["report"] = (progress) => {
    if (progress.step === "failed") failed.add(progress.name);
    if (progress.step === "restored") restored.add(progress.name);
    if (progress.step === "switching") isSwitching = true;
    onProgress(makeRestoreProgress(progress));
  };
  const call = { ...command, seams, request, report };
  if (request.lost) await untilSettled(call);
  const sources = store.view((tx) => (request.lost ? restorable(tx, call) : named(tx, request)));
  const points = history ? await choosePoints(call, history, sources) : [];
  const others = sources.filter((name) => !points.some((each) => each.name === name));
  const chosen = await chooseBackups(call, others);
  const backups = store.view((tx) => withoutNewerCopies(volumeView(tx), call, chosen));
  // Volumes that are named together may be one database.
  if (history && points.length > 0 && failed.size === 0) await restorePoints(call, history, points);
  const names = request.lost || failed.size === 0 ? backups.map(({ name }) => name) : [];
  const backupsOf = (group: DataGroup): readonly ChosenBackup[] =>
    backups.filter(({ name }) => group.names.includes(name));
  for (const groups of store.view((tx) => turnsOf(volumeView(tx), names))) {
    isSwitching = false;
    try {
      const plans: GroupPlan[] = [];
      for (const group of groups) plans.push(await planGroup(call, backupsOf(group), group));
      if (!request.dryRun) await restoreGroup(call, plans, openHistory);
    } catch (error) {
      if (signal.aborted || !(error instanceof OperationalError)) throw error;
      const advice = isSwitching ? ". Its tasks may wait until you repeat the command" : "";
      report({
        step: "failed",
        name: groups
          .flatMap(backupsOf)
          .flatMap(({ name }) => (restored.has(name) ? [] : name))
          .join(", "),
        message: error.message + advice,
      });
    }
  }
  if (request.lost && !request.dryRun && failed.size === 0)
    await call.update((tx) =>
      BACKUP_SETTINGS.put(tx, "", { ...settingsOf(tx), isRestoring: false }),
    );
  report({ step: "done" });
}

function checkRequest(
  tx: ReadTx,
  { names, lost, newName, snapshotId, usePoints, labels }: RestoreVolumesRequest,
): void {
  if (!lost && names.length === 0) invalid("give a volume, or --lost");
  if (names.length > MAX_NAMES) invalid(`give at most ${MAX_NAMES} volumes`);
  if ((lost || names.length !== 1) && newName !== "")
    invalid("--as: give exactly one volume, without --lost");
  if (names.length !== 1 && snapshotId !== "")
    invalid("--at: an ID belongs to one volume: give a time");
  if (usePoints && (lost || snapshotId !== "")) invalid("Points: omit Lost and SnapshotID");
  if (newName === "" && Object.keys(labels).length > 0) invalid("Labels: they need As");
  // The generated name of a directory need not be valid for a volume.
  const unknown = names.filter((name) => !BACKUP_RECORDS.get(tx, name)?.last);
  const problem = [...unknown, ...(newName === "" ? [] : [newName])]
    .map((name) => volumeNameProblem(name))
    .find(Boolean);
  if (problem !== undefined) invalid(problem);
}

/** After a restore of the state, it takes a moment to know which nodes and copies have survived. */
async function untilSettled({ store, clock, signal, report }: RestoreCall): Promise<void> {
  const isSettled = (tx: ReadTx): boolean => {
    const view = volumeView(tx);
    const isKnown = (node: Node): boolean =>
      isDown(node) || (isUp(node) && node.description !== undefined);
    return (
      tx.nodes.all().every(isKnown) &&
      inventoryProblem(view, "") === undefined &&
      !view.homes.all().some((home) => returnedHost(view, home))
    );
  };
  if (!store.view(isSettled)) report({ step: "waiting" });
  await withDeadline(clock, SETTLE_MS, signal, (inner) =>
    untilStored(store, isSettled, inner),
  ).catch((error: unknown) => {
    if (errorCodeOf(error) !== "deadlineExceeded") throw error;
    precondition(
      'a node is neither down nor has listed its volumes: see "skein node ls", and try again',
    );
  });
}

/** Omits the directories that are restored with an outer one. */
function named(tx: ReadTx, { names }: RestoreVolumesRequest): readonly string[] {
  const problem = runningPeersProblem(volumeView(tx), names);
  if (problem !== undefined) precondition(problem);
  return [...new Set(names)].filter((name) => {
    const parent = BACKUP_RECORDS.get(tx, name)?.parent;
    if (parent && !names.includes(parent))
      precondition(
        `${name} is backed up as a part of ${parent}: run "skein volume restore ${parent}"`,
      );
    return !parent;
  });
}

/** Returns the lost volumes that need no decision of the user, and reports the others. */
function restorable(tx: ReadTx, { request, report }: RestoreCall): readonly string[] {
  const view = volumeView(tx);
  const selected =
    request.names.length > 0 ? [...new Set(request.names)] : VOLUME_HOMES.keys(tx).toSorted();
  for (const name of selected) if (!view.homes.get(name)) notFound("volume", name);
  for (const name of selected) {
    const message = livingHomeProblem(view, name);
    if (message !== undefined) report({ step: "failed", name, message });
  }
  const lost = selected.filter((name) => isLost(view, name));
  const saved = lost.filter((name) => {
    const record = BACKUP_RECORDS.get(tx, name);
    return !record?.parent && !record?.omission;
  });
  const inner = saved.flatMap((name) =>
    BACKUP_RECORDS.get(tx, name)?.last ? innerDirectories(view, name) : [],
  );
  for (const name of lost.filter((each) => !saved.includes(each) && !inner.includes(each))) {
    const { omission, parent, last } = BACKUP_RECORDS.get(tx, name) ?? {};
    const earlier = last ? `"skein volume restore ${name}" returns to an earlier backup, and ` : "";
    const message = parent
      ? `it is a part of ${parent}, which is not restored: run "skein volume restore ${parent}"`
      : `it is not backed up (${omission ?? ""}): ${earlier}${forgetAdvice(name)}`;
    report({ step: omission ? "skipped" : "failed", name, message });
  }
  return saved.filter((name) => {
    const message = survivorProblem(view, name);
    if (message !== undefined) report({ step: "failed", name, message });
    return message === undefined;
  });
}
