import { ageText } from "../../../model/board/text.ts";
import type { BackupRecord, Node, Task } from "../../../model/generated/types.ts";
import { isDown, isUp, mayLoseData } from "../../../model/node/condition.ts";
import { nodeArgument } from "../../../model/node/node-name.ts";
import { diagnosisOf, lossRefusal } from "../../../model/node/remedies.ts";
import { isAnchor, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { isRecreated } from "./identity.ts";
import { currentHome, hasCopy, type VolumeView } from "./volume-view.ts";

const MAX_NAMES = 5;

/** True if the volume's home is silent, off or removed, or no longer has the data. */
export function isLost(view: VolumeView, name: string): boolean {
  const home = currentHome(view, name);
  if (!home || isAnchor(name)) return false;
  const hasVanished = home.isCreated && hasCopy(view, home.nodeId, name) === false;
  return mayLoseData(view.nodes.get(home.nodeId)) || hasVanished || isRecreated(view, name);
}

/** Says why the data of a home that counts as down must not be given up: it is intact, and may be in use. */
export function livingHomeProblem(view: VolumeView, name: string): string | undefined {
  const node = view.nodes.get(currentHome(view, name)?.nodeId ?? "");
  if (!node || !isDown(node) || isAnchor(name) || isLost(view, name)) return undefined;
  return lossRefusal(diagnosisOf(node, nodeArgument(view, node.id)));
}

/** Returns undefined without a backup. */
export function restoreCommandOf(view: VolumeView, name: string): string | undefined {
  const record = backupWith(view, name);
  return record?.last && `"skein volume restore ${record.name}"`;
}

/** Returns the node that the volume has left since its backup there. Its copy is superseded, but has later writes than the backup. */
export function laterCopyOf(view: VolumeView, name: string): Node | undefined {
  const node = view.nodes.get(view.backupOf?.(name)?.nodeId ?? "");
  if (!node || !isUp(node) || node.id === currentHome(view, name)?.nodeId) return undefined;
  return hasCopy(view, node.id, name) === true ? node : undefined;
}

/** A task's status is stored, so it cannot have the age. */
export function backupAdvice(
  view: VolumeView,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  const names = tasks.flatMap((task) => namedVolumesOf(task).map(({ name }) => name));
  const restore = restoreOf(
    view,
    names.filter((name) => isLost(view, name)),
    nowMs,
  );
  return restore
    ? [`${restore.ages}: "${restore.command}" returns to it, without the later writes.`]
    : [];
}

/** Returns the age of the volumes' backups as a clause, and the command. Undefined without any backup. */
export function restoreOf(
  view: VolumeView,
  names: readonly string[],
  nowMs: number,
): Readonly<Record<"ages" | "command", string>> | undefined {
  const saved = [...new Set(names.flatMap((name) => backupWith(view, name) ?? []))].flatMap(
    ({ name, last }) => (last ? { name, ageMs: nowMs - last.timeMs } : []),
  );
  if (saved.length === 0) return undefined;
  const ages = saved
    .slice(0, MAX_NAMES)
    .map(({ name, ageMs }) => `of ${name} is ${ageText(ageMs)} old`);
  const selection = saved.length > MAX_NAMES ? "--lost" : saved.map(({ name }) => name).join(" ");
  return {
    ages: `The last backup ${ages.join(", and that ")}`,
    command: `skein volume restore ${selection}`,
  };
}

/** A directory inside another is a part of that one's backup. */
export function backupWith(view: VolumeView, name: string): BackupRecord | undefined {
  const record = view.backupOf?.(name);
  return record?.parent ? view.backupOf?.(record.parent) : record;
}
