import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import { proxySettings } from "../../../../model/proxy/settings.ts";
import { gauge, type MetricFamily } from "../../../../system/metrics.ts";
import { proxyHealth } from "../../core/plan/proxy-health.ts";
import { findRevision, readWanted } from "./revisions.ts";

/** The certificates' metrics describe the store, so they miss a renewal that no proxy has loaded. */
export function rolloutMetrics({ store, clock }: LeaderDeps): readonly MetricFamily[] {
  const nowMs = clock.wallMs();
  return store.view((tx) => {
    const settings = proxySettings(tx.clusters.all()[0]);
    if (!settings) return [];
    const wanted = readWanted(tx, settings, nowMs);
    const { state } = proxyHealth(tx, findRevision(tx, wanted), nowMs);
    const isOutdated = state !== "running" || wanted.omitted.length > 0;
    return [
      gauge(
        "skein_proxy_outdated",
        "1 unless every proxy runs with the current routes and certificates.",
        [[{}, Number(isOutdated)]],
      ),
    ];
  });
}
