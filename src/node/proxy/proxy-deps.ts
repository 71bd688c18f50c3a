import type { SiteProbeDeps } from "../../features/proxy/manager/checks/probe-site.ts";
import type { SiteWatch } from "../../features/proxy/manager/checks/site-watch.ts";
import type { LeaderDeps } from "../../manager/leader/loop-deps.ts";
import type { IssuanceSeams } from "../../features/proxy/manager/issuance/seams.ts";
import type { MetricFamily } from "../../system/metrics.ts";
import type { AwaySites } from "../../features/proxy/manager/waits/away-sites.ts";

export interface ProxyDeps extends LeaderDeps {
  /** If absent, this manager obtains no certificates. */
  readonly loadIssuance?: (() => Promise<IssuanceSeams>) | undefined;
  /** If absent, this manager judges sites only by their tasks. */
  readonly siteProbes?: Omit<SiteProbeDeps, "store" | "clock"> | undefined;
  /** Like `onCollector`. */
  readonly onSiteWatch?: (watch: SiteWatch | undefined) => void;
  readonly onAwaySites?: (sites: AwaySites | undefined) => void;
  /** Called with the collector when the proxy's loops start, and with undefined when they end. */
  readonly onCollector?: (collect: (() => readonly MetricFamily[]) | undefined) => void;
}
