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
  return {
    keepMs: Math.max(...all.map(historyMsOf)),
    budgetBytes: Math.max(...all.map((labels) => LABELS.historySize.read(labels) ?? 0)),
    mayShorten: endsPoints(group.services),
  };
}

export function pooledNames({ names, strays }: StandbyGroup): readonly string[] {
  return names.filter((name) => !strays.includes(name));
}
