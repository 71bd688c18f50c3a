import type { PreparedStack } from "../stack/stack-objects.ts";
import type { UpRequest } from "../rollout/plan-up.ts";
import type { DataFromOptions } from "../data/data-from-fill.ts";
import type { ProxyChoice } from "./offer-proxy.ts";
import type { AdoptOptions } from "../adoption/find-compose.ts";

export interface UpOptions
  extends
    DataFromOptions,
    Pick<AdoptOptions, "adopt">,
    Pick<UpRequest, "timeout" | "isRelease" | "noRecreate" | "noPoint" | "onPools" | "onReleased"> {
  /** Overrides each service's `pull_policy`. */
  readonly pull: string | undefined;
  readonly withRegistryAuth: boolean;
  /** Names of the services to deploy. Empty for all. */
  readonly services: readonly string[];
  readonly forceRecreate: boolean;
  readonly build?: boolean | undefined;
  readonly noBuild: boolean;
  readonly noDeps: boolean;
  readonly removeOrphans: boolean;
  readonly renewAnonVolumes: boolean;
  /** Undefined unless a flag decides about the data of a mount whose source has changed. */
  readonly copyData?: boolean | undefined;
  readonly yes?: boolean;
  readonly takeLock?: boolean;
  readonly proxy?: ProxyChoice | undefined;
  /** Prints the changes instead of making them. */
  readonly plan?: boolean;
  /** Jobs that run again even if they are unchanged. */
  readonly repeated?: readonly string[];
  /** Called with the lock, before the first change of a service. */
  readonly beforeRollout?: () => Promise<void>;
  /** Replaces the rollout, for `run`. The named service is prepared, but never removed. */
  readonly runInstead?: (prepared: PreparedStack, request: UpRequest) => Promise<void>;
}
