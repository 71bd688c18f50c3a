import {
  makeAlertSettings,
  makeAnnotations,
  makeSecret,
  makeSecretSpec,
  type AlertSettings,
  type AlertTargets,
} from "../../../model/generated/types.ts";
import { ALERTS_KIND, NO_TARGETS } from "../../../model/status/alert-targets.ts";
import { gauge, type MetricFamily } from "../../../system/metrics.ts";
import {
  AlertSettingsCodec,
  AlertTargetsCodec,
  AnnouncedProblemsCodec,
} from "../../../wire/generated/codecs.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";

/** One record, under "". */
const ALERTS = new ResourceKind(ALERTS_KIND, AlertSettingsCodec);
/** One record for `board-webhook`, under "", and one under `CLUSTER_LIST`. */
export const ANNOUNCED = new ResourceKind("skein.v1.AnnouncedProblems", AnnouncedProblemsCodec);
export const CLUSTER_LIST = "cluster";

export type AlertErrors = Pick<AlertSettings, "postError" | "pingError">;
export type Alerts = AlertTargets & AlertErrors;

const OFF: Alerts = { ...NO_TARGETS, postError: "", pingError: "" };

/** A restored copy has no alerts: its ping would hide the original's silence. */
export function alertsOf(tx: ReadTx): Alerts {
  const settings = ALERTS.get(tx, "");
  const secret =
    settings && tx.clusters.get(settings.clusterId) && tx.secrets.get(settings.secretId);
  if (!settings || !secret) return OFF;
  const { postError, pingError } = settings;
  return { postError, pingError, ...AlertTargetsCodec.decode(secret.spec.data) };
}

/** Replaces the secret with one that has the new id `secretId`. */
export function putAlerts(tx: WriteTx, alerts: Alerts, secretId: string): void {
  const { url, pingUrl, postError, pingError } = alerts;
  const formerId = ALERTS.get(tx, "")?.secretId ?? "";
  // A receiver must not get the ends of problems from before an interruption.
  if (url === "" || alertsOf(tx).url === "") ANNOUNCED.remove(tx, CLUSTER_LIST);
  if (tx.secrets.get(formerId)) tx.remove("secret", formerId);
  if (url === "" && pingUrl === "") {
    ALERTS.remove(tx, "");
    return;
  }
  const annotations = makeAnnotations({ name: `skein-alerts-${secretId}` });
  const spec = makeSecretSpec({ annotations, data: AlertTargetsCodec.encode(alerts) });
  tx.create("secret", makeSecret({ id: secretId, spec, internal: true }));
  const clusterId = tx.clusters.all()[0]?.id ?? "";
  ALERTS.put(tx, "", makeAlertSettings({ secretId, clusterId, postError, pingError }));
}

/** Records the outcome of a request, unless its URL has been replaced since. */
export function putAlertError(
  tx: WriteTx,
  field: keyof AlertErrors,
  url: string,
  error: string,
): void {
  const [settings, alerts] = [ALERTS.get(tx, ""), alertsOf(tx)];
  const isCurrent = url === (field === "postError" ? alerts.url : alerts.pingUrl);
  if (settings && isCurrent && settings[field] !== error)
    ALERTS.put(tx, "", { ...settings, [field]: error });
}

export function alertMetrics(tx: ReadTx): readonly MetricFamily[] {
  const { url, pingUrl, postError, pingError } = alertsOf(tx);
  const samples = [
    ...(url === "" ? [] : [[{ kind: "post" }, Number(postError !== "")] as const]),
    ...(pingUrl === "" ? [] : [[{ kind: "ping" }, Number(pingError !== "")] as const]),
  ];
  return [gauge("skein_alerts_failing", "1 if the latest post or ping did not arrive.", samples)];
}
