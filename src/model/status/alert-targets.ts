import type { AlertTargets, Node, Resource } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";

export const ALERTS_KIND = "skein.v1.AlertSettings";
export const SET_ALERTS = "skein swarm alerts set URL";
export const PING_SECONDS = { least: 10, usual: 60, most: 86_400 };
export const NO_TARGETS: AlertTargets = { url: "", pingUrl: "", pingSeconds: 0 };

/** All but "json" are chats. */
export const RECEIVERS = ["slack", "discord", "teams", "google-chat", "ntfy", "json"] as const;
export type Receiver = (typeof RECEIVERS)[number];
/** Precedes a receiver at the end of a URL. A fragment is never sent, and also fits `board-webhook`. */
export const RECEIVER_MARK = "#receiver=";

export function hasAlerts(resources: readonly Resource[]): boolean {
  return resources.some(({ kind }) => kind === ALERTS_KIND);
}

export function hasLocalWebhook({ description }: Node): boolean {
  return LABELS.localWebhook.isSet(description?.engine?.labels);
}
