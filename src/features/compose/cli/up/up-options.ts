import type { DataFromOptions } from "../data/data-from-fill.ts";
import type { AdoptOptions } from "../adoption/find-compose.ts";
import type { CopyOptions } from "../data/offer-carry-over.ts";
import type { Deployment } from "../rollout/deploy-release.ts";
import type { ProxyChoice } from "./offer-proxy.ts";

export interface UpOptions
  extends
    DataFromOptions,
    AdoptOptions,
    CopyOptions,
    Pick<Deployment, "timeout" | "isRelease" | "noPoint" | "wait" | "isQuick"> {
  /** Overrides each service's `pull_policy`. */
  readonly pull?: string | undefined;
  readonly withRegistryAuth?: boolean | undefined;
  readonly build?: boolean | undefined;
  readonly noBuild?: boolean | undefined;
  readonly takeLock?: boolean | undefined;
  readonly proxy?: ProxyChoice | undefined;
}
