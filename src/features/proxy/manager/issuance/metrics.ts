import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import { proxySettings } from "../../../../model/proxy/settings.ts";
import { gauge, type MetricFamily, type Sample } from "../../../../system/metrics.ts";
import { DAY_MS } from "../../core/certificates/failures.ts";
import { reportName } from "../../core/certificates/report.ts";
import { readReportInput } from "./read-state.ts";

/** The limit on routes also limits the series. */
export function certificateMetrics({ store, clock }: LeaderDeps): readonly MetricFamily[] {
  const nowMs = clock.wallMs();
  const input = store.view((tx) => {
    const settings = proxySettings(tx.clusters.all()[0]);
    return settings && readReportInput(tx, settings, nowMs);
  });
  if (!input) return [];
  const reports = input.hosts.map((name) => reportName(input, name));
  return [
    gauge(
      "skein_proxy_certificate_expiry_days",
      "Days until the certificate of a route's name expires.",
      reports.flatMap(({ name, certificate }): Sample[] =>
        certificate ? [[{ host: name }, (certificate.notAfterMs - nowMs) / DAY_MS]] : [],
      ),
    ),
    gauge(
      "skein_proxy_certificate_problem",
      "1 if a name's order fails, or it needs a supplied certificate.",
      reports.map(({ name, trouble }): Sample => [{ host: name }, Number(trouble !== undefined)]),
    ),
  ];
}
