import type { DataFromOptions } from "../data/data-from-fill.ts";
import type { AdoptOptions } from "../adoption/find-compose.ts";
import type { CopyOptions } from "../data/offer-carry-over.ts";
import type { ImageOptions } from "../images/project-images.ts";
import type { Deployment } from "../rollout/deploy-release.ts";
import type { ProxyChoice } from "./offer-proxy.ts";

export interface UpOptions
  extends
    DataFromOptions,
    AdoptOptions,
    CopyOptions,
    Pick<ImageOptions, "pull" | "withRegistryAuth" | "build" | "noBuild">,
    Pick<Deployment, "timeout" | "isRelease" | "noPoint" | "wait" | "isQuick"> {
  readonly takeLock?: boolean | undefined;
  readonly proxy?: ProxyChoice | undefined;
}
