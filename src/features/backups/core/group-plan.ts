import { err, ok, type Result } from "../../../base/result.ts";
import { listNames } from "../../../base/text.ts";
import type { Node, RestoreItem, RestoreVolumesRequest } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isLost, livingHomeProblem } from "../../../manager/volumes/core/backup-advice.ts";
import type { VolumeUse } from "../../../manager/volumes/core/copies.ts";
import { directoryPath, occupiedProblem } from "../../../manager/volumes/core/directories.ts";
import { stoppableUses } from "../../../manager/volumes/core/move-plan.ts";
import { dataProblem } from "../../../manager/volumes/core/problems.ts";
import { summaryOf, usesByName } from "../../../manager/volumes/core/summaries.ts";
import {
  currentHome,
  isExternalOn,
  supersededIdsOf,
  type VolumeView,
} from "../../../manager/volumes/core/volume-view.ts";
import { poolOn, standbyRecordOf } from "../../../manager/volumes/core/standby.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { innerDirectories, type DataGroup } from "./restore-plan.ts";

type Request = Pick<RestoreVolumesRequest, "lost" | "newName">;
type Draft = GroupPlan<Omit<RestoreItem, "replace" | "keepsPool">>;

export interface GroupPlan<Item = RestoreItem> {
  readonly items: readonly Item[];
  /** Includes the directories inside the items. */
  readonly names: readonly string[];
  readonly target: Node;
}

/** Describes the volume or directory `name` that receives the backup of `source`. */
export function restoredVolume(
  view: VolumeView,
  name: string,
  source: string,
): Result<Pick<RestoreItem, "name" | "path" | "inner" | "labels">, string> {
  // With a project's labels, a volume from `--as` would be removed with that project.
  const record = source === name ? view.backupOf?.(name) : undefined;
  const path = directoryPath(view, name);
  if (record?.path && path === "")
    return err(
      `${record.path} is no longer a directory of a project: run "skein up" first, or use --as`,
    );
  const inner = Object.fromEntries(
    innerDirectories(view, name).map((each) => [each, directoryPath(view, each)]),
  );
  return ok({ name, path, inner, labels: record?.labels ?? {} });
}

/** Completes and checks a plan. With `--lost` or `--as`, it replaces only superseded copies. */
export function planOn(
  view: VolumeView,
  request: Request,
  draft: Draft,
): Result<GroupPlan, string> {
  const isInPlace = !request.lost && request.newName === "";
  const items = draft.items.map((item) => {
    const isSuperseded = supersededIdsOf(view, item.name).includes(draft.target.id);
    const keepsPool = isInPlace && hasSoundPool(view, item.name, draft.target);
    return { ...item, replace: isInPlace || isSuperseded, keepsPool };
  });
  const uses = usesToStop(view, request, draft);
  return uses.ok ? ok({ ...draft, items }) : uses;
}

/** Returns one plan for each node. */
export function joinedByNode(plans: readonly GroupPlan[]): readonly GroupPlan[] {
  const joined = new Map<string, GroupPlan>();
  for (const { items, names, target } of plans) {
    const earlier = joined.get(target.id) ?? { items: [], names: [] };
    joined.set(target.id, {
      items: [...earlier.items, ...items],
      names: [...earlier.names, ...names],
      target,
    });
  }
  return [...joined.values()];
}

function hasSoundPool(view: VolumeView, name: string, target: Node): boolean {
  const home = currentHome(view, name);
  return (
    home?.nodeId === target.id &&
    hasFeature(target, FEATURES.pooledRestores) &&
    poolOn(view, target.id, name) !== "" &&
    dataProblem(view, home) === undefined &&
    !standbyRecordOf(view, name)?.homeCheck?.damage
  );
}

/** Returns the uses that must stop. Runs again after the download, during which anything may change. */
export function usesToStop(
  view: VolumeView,
  { lost, newName }: Request,
  { items, names, target }: Draft,
): Result<readonly VolumeUse[], string> {
  const uses = usesByName(view);
  if (newName !== "" && summaryOf(view, newName, uses.get(newName) ?? []).copies.length > 0)
    return err(`--as: volume ${newName} exists: choose another name`);
  for (const { name } of items) {
    const living = livingHomeProblem(view, name);
    if (living !== undefined) return err(living);
    if (lost && !isLost(view, name)) return err(`volume ${name} is back, and was left as it is`);
    if (isExternalOn(view, target.id, name))
      return err(`${displayName(target)} has a volume ${name} with a driver or options: use --as`);
    const problem = occupiedProblem(view, target, name);
    if (problem !== undefined) return err(problem);
  }
  const results = names.map((name) => stoppableUses(view, name, target, uses.get(name) ?? []));
  return (
    results.find((each) => !each.ok) ?? ok(results.flatMap((each) => (each.ok ? each.value : [])))
  );
}

/** Volumes that were saved at one instant share a task, and may be parts of one database. */
export function partialText(view: VolumeView, names: readonly string[], group: DataGroup): string {
  const timeOf = (name: string): number | undefined => view.backupOf?.(name)?.last?.timeMs;
  const times = new Set<number | undefined>(names.flatMap((name) => timeOf(name) ?? []));
  const others = group.names.filter((name) => !names.includes(name) && times.has(timeOf(name)));
  return omittedText(others);
}

export function omittedText(others: readonly string[]): string {
  if (others.length === 0) return "";
  return `its service also uses ${listNames(others)}, which this command does not restore`;
}
