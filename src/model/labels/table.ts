// Every label and driver option that Skein reads or writes. Validation, warnings, flags, Compose
// keys with their schema, `inspect --pretty` and the reference are derived from the rows (CONTRIBUTING.md).
// Settings are labels because all managers and tools preserve labels.

import { BALANCING_LABELS } from "./rows/balancing.ts";
import { CLUSTER_LABELS } from "./rows/cluster.ts";
import { CONTAINER_OPTIONS, MOUNT_LABELS } from "./rows/containers.ts";
import { COPY_LABELS } from "./rows/copies.ts";
import { ENTRY_LABELS } from "./rows/entry.ts";
import { HOOK_LABELS } from "./rows/hooks.ts";
import { INTERNAL_LABELS } from "./rows/internal.ts";
import { RELEASED_FEATURE_LABELS } from "./rows/released-features.ts";
import { NETWORKING_LABELS } from "./rows/networking.ts";
import { ORCHESTRATION_LABELS } from "./rows/orchestration.ts";
import { PROXY_LABELS } from "./rows/proxy.ts";
import { SCHEDULE_LABELS } from "./rows/schedules.ts";
import { TAKEOVER_LABELS } from "./rows/takeover.ts";
import type { Label, Labels, Scope, Setting } from "./schema/label.ts";
import { ACCESS_LABELS } from "./rows/access.ts";
import { HISTORY_LABELS } from "./rows/history.ts";

const CONTAINER_ROWS = Object.values<Label>(CONTAINER_OPTIONS);

/** True if a service's labels change its containers. */
export function usesContainerOptions(labels: Labels | undefined): boolean {
  return CONTAINER_ROWS.some((row) => row.isSet(labels));
}

export const LABELS = {
  ...ORCHESTRATION_LABELS,
  ...HISTORY_LABELS,
  ...COPY_LABELS,
  ...BALANCING_LABELS,
  ...SCHEDULE_LABELS,
  ...ENTRY_LABELS,
  ...NETWORKING_LABELS,
  ...CLUSTER_LABELS,
  ...PROXY_LABELS,
  ...ACCESS_LABELS,
  ...MOUNT_LABELS,
  ...CONTAINER_OPTIONS,
  ...HOOK_LABELS,
  ...TAKEOVER_LABELS,
  ...INTERNAL_LABELS,
  ...RELEASED_FEATURE_LABELS,
};

export const ALL_LABELS: readonly Label[] = Object.values(LABELS);

export type SettingLabel = Label & { readonly setting: Setting };

/** Every write of a service asks for them. */
const settingsByScope = new Map<Scope | undefined, readonly SettingLabel[]>();

/** Returns the labels that users set on the scope, or on any scope. */
export function settingsOf(scope?: Scope): readonly SettingLabel[] {
  const settings =
    settingsByScope.get(scope) ??
    ALL_LABELS.filter(
      (row): row is SettingLabel =>
        row.setting !== undefined && (scope === undefined || row.scopes.includes(scope)),
    );
  settingsByScope.set(scope, settings);
  return settings;
}
