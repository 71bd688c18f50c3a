import type { AlertTargets, Node, Resource } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";

export const ALERTS_KIND = "skein.v1.AlertSettings";
export const SET_ALERTS = "skein swarm alerts set URL";
export const PING_SECONDS = { least: 10, usual: 60, most: 86_400 };
export const NO_TARGETS: AlertTargets = { url: "", pingUrl: "", pingSeconds: 0 };

export function hasAlerts(resources: readonly Resource[]): boolean {
  return resources.some(({ kind }) => kind === ALERTS_KIND);
}

export function hasLocalWebhook({ description }: Node): boolean {
  return LABELS.localWebhook.isSet(description?.engine?.labels);
}
