import { SiteWatch } from "../../features/proxy/manager/checks/site-watch.ts";
import { runReconciler } from "../../manager/leader/reconciler.ts";
import { runIssuance } from "../../features/proxy/manager/issuance/issuance.ts";
import { certificateMetrics } from "../../features/proxy/manager/issuance/metrics.ts";
import { rolloutMetrics } from "../../features/proxy/manager/rollout/metrics.ts";
import { proxyRollout } from "../../features/proxy/manager/rollout/rollout.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { ProxyDeps } from "./proxy-deps.ts";
import { AwaySites } from "../../features/proxy/manager/waits/away-sites.ts";

/** Runs until the leadership ends, also if the proxy is disabled again. */
export async function runProxy(proxyDeps: ProxyDeps, leaderSignal: AbortSignal): Promise<void> {
  const deps = { ...proxyDeps, log: proxyDeps.log.child("proxy") };
  const seams = await deps.loadIssuance?.();
  deps.onCollector?.(() => [...certificateMetrics(deps), ...rolloutMetrics(deps)]);
  const probes = deps.siteProbes && { ...deps, ...deps.siteProbes };
  const watch = probes && new SiteWatch(probes);
  deps.onSiteWatch?.(watch);
  const away = new AwaySites({ ...deps, probes });
  deps.onAwaySites?.(away);
  try {
    await runConcurrently(leaderSignal, [
      (signal) => runReconciler(proxyRollout(deps), deps, signal, 0),
      async (signal) => seams && runIssuance({ ...deps, ...seams }, signal),
      async (signal) => watch?.run(signal),
      (signal) => away.run(signal),
    ]);
  } finally {
    deps.onSiteWatch?.(undefined);
    deps.onAwaySites?.(undefined);
    deps.onCollector?.(undefined);
  }
}
