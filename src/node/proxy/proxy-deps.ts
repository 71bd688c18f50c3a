import type { LeaderDeps } from "../../manager/leader/loop-deps.ts";
import type { IssuanceSeams } from "../../features/proxy/manager/issuance/seams.ts";
import type { MetricFamily } from "../../system/metrics.ts";

export interface ProxyDeps extends LeaderDeps {
  /** If absent, this manager obtains no certificates. */
  readonly loadIssuance?: (() => Promise<IssuanceSeams>) | undefined;
  /** Called with the collector when the proxy's loops start, and with undefined when they end. */
  readonly onCollector?: (collect: (() => readonly MetricFamily[]) | undefined) => void;
}
