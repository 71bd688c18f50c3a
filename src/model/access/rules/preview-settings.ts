// A pool reserves gigabytes of the disks that production's pools grow from, so a preview gets none.

import type { ServiceSpec } from "../../generated/types.ts";
import type { Label, Labels } from "../../labels/schema/label.ts";
import { LABELS } from "../../labels/table.ts";

const IGNORED: readonly Label[] = [
  ...[LABELS.standby, LABELS.history, LABELS.historySize],
  ...[LABELS.poolSize, LABELS.confirm],
];

/**
 * Returns the settings of `labels` that a preview ignores. Those that `stored` has with the same
 * value stay, so that a preview from an earlier release keeps its pool and its tasks.
 */
export function ignoredInPreview(labels: Labels, stored: readonly Labels[] = []): readonly Label[] {
  return IGNORED.filter(
    (row) => row.find(labels) && !stored.some((each) => each[row.key] === labels[row.key]),
  );
}

export function previewLabels(labels: Labels, stored: readonly Labels[]): Labels {
  const ignored = ignoredInPreview(labels, stored).map(({ key }) => key);
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !ignored.includes(key)));
}

export function previewSpec(spec: ServiceSpec, stored: ServiceSpec | undefined): ServiceSpec {
  const { annotations } = spec;
  const labels = previewLabels(annotations.labels, [stored?.annotations.labels ?? {}]);
  return { ...spec, annotations: { ...annotations, labels } };
}
