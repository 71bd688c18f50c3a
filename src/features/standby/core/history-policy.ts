import { endsPoints, historyRecordOf } from "../../../manager/volumes/core/history.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { HistoryPolicy } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { historyMsOf } from "../../../model/task/history.ts";
import type { StandbyGroup } from "./groups.ts";

/** The longest history of the group's services applies. Without services, the recorded one stays. */
export function policyOf(view: VolumeView, group: StandbyGroup): HistoryPolicy {
  const all = group.services.flatMap(({ spec }) =>
    spec.replicated ? [spec.annotations.labels] : [],
  );
  const recorded = historyRecordOf(view, pooledNames(group)[0] ?? "")?.policy;
  if (all.length === 0) return { keepMs: 0, budgetBytes: 0, ...recorded, mayShorten: false };
  const chosenBytes = Math.max(...all.map((labels) => LABELS.historySize.read(labels) ?? 0));
  return {
    keepMs: Math.max(...all.map(historyMsOf)),
    // A missing key deletes no points.
    budgetBytes: chosenBytes || (recorded?.budgetBytes ?? 0),
    mayShorten: endsPoints(view, group),
  };
}

export function pooledNames({ names, strays }: StandbyGroup): readonly string[] {
  return names.filter((name) => !strays.includes(name));
}
