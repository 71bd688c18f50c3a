import type { SiteWatch } from "../../features/proxy/manager/checks/site-watch.ts";
import type { LeaderDeps } from "../../manager/leader/loop-deps.ts";
import { SITE_FACTS } from "../../manager/replicated-store/records/site-checks.ts";
import {
  makeProxyStatus,
  type ProxyStatus,
  type FindListenersRequest,
  type FindListenersResponse,
  type SiteCheck,
} from "../../model/generated/types.ts";
import { findProxy } from "../../model/proxy/proxy-service.ts";
import { proxySettings } from "../../model/proxy/settings.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import { DISABLED } from "../../model/proxy/status-text.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { ProxyService } from "../../wire/generated/services.ts";
import { certificateCalls } from "./certificate-calls.ts";
import type { ProxyDeps } from "./proxy-deps.ts";
import type { Overlays } from "../../manager/overlays/overlays.ts";
import type { AwaySites } from "../../features/proxy/manager/waits/away-sites.ts";
import { OperationalError } from "../../base/errors.ts";

/** Runs the proxy's loops on the leader. Their code loads only once the proxy is enabled. */
export async function runLazyProxy(deps: ProxyDeps, signal: AbortSignal): Promise<void> {
  const { store } = deps;
  // A previous leader may have left the service of a disabled proxy.
  const isNeeded = (): boolean =>
    store.view(
      (tx) => (proxySettings(tx.clusters.all()[0]) ?? findProxy(tx.services)) !== undefined,
    );
  {
    using changed = watchStore(store, ({ kind }) => kind === "cluster");
    while (!signal.aborted && !isNeeded()) await changed.wait(signal);
  }
  if (signal.aborted) return;
  const { runProxy } = await import("./run-proxy.ts");
  await runProxy(deps, signal);
}

type CheckLookup = (name: string) => SiteCheck | undefined;
type StatusDeps = Pick<LeaderDeps, "store" | "clock">;

export function proxyCalls(
  deps: ProxyDeps,
  find?: Overlays["findListeners"],
  watch?: () => SiteWatch | undefined,
): readonly Route[] {
  const stored: CheckLookup = (name) => deps.store.view((tx) => SITE_FACTS.check(tx, name));
  const status = serve(ProxyService.GetStatus, ({ serviceNames }, { signal }) => {
    // Only a deployment names services.
    const first = serviceNames.length > 0 ? watch?.()?.firstVerdicts(signal) : undefined;
    return readProxyStatus(
      deps,
      find && ((request) => find(request, signal)),
      serviceNames,
      first ?? stored,
    );
  });
  return [status, ...certificateCalls(deps)];
}

export function awaySitesCall(current: () => AwaySites | undefined): Route {
  return serve(ProxyService.WatchSites, (_request, { signal }) => {
    const sites = current();
    if (!sites) throw new OperationalError("unavailable", "The proxy's loops do not run here");
    return sites.watch(signal);
  });
}

/** Without `observe`, the status has only what the store shows. */
export async function readProxyStatus(
  { store, clock }: StatusDeps,
  observe?: (request: FindListenersRequest) => Promise<FindListenersResponse | undefined>,
  serviceNames: readonly string[] = [],
  checks?: CheckLookup | Promise<CheckLookup>,
): Promise<ProxyStatus> {
  const settings = store.view((tx) => proxySettings(tx.clusters.all()[0]));
  if (settings) {
    const { listenerRequest, proxyStatus } =
      await import("../../features/proxy/manager/rollout/status.ts");
    const observed = await observe?.(store.view((tx) => listenerRequest(tx, serviceNames)));
    const checkOf = await checks;
    return store.view((tx) =>
      proxyStatus(tx, settings, clock.wallMs(), observed?.namespaces, checkOf),
    );
  }
  return store.view((tx) => findProxy(tx.services))
    ? makeProxyStatus({ state: "updating", summary: "The proxy is being removed." })
    : makeProxyStatus({ state: "disabled", summary: DISABLED });
}
