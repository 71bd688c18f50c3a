import type { Task } from "../../../model/generated/types.ts";
import type { Context } from "../../../system/context.ts";
import type { CreateDeps } from "../create/create-container.ts";
import type { RunRules } from "../create/host-ports.ts";
import type { ImageStoreAccess } from "../create/image-pulls.ts";
import type { RestartPermits, Watchdog } from "../engine.ts";
import type { MemoryFiles, PreferredDirectory } from "../memory-files.ts";
import type { VolumePools } from "../volumes/volume-pools.ts";
import type { DockerHttp } from "./docker-http.ts";
import type { DockerNetworks } from "./docker-networks.ts";
import type { ContainerView } from "./docker-views.ts";

export interface DockerOptions extends Pick<Context, "clock" | "log"> {
  readonly socketPath: string;
  /**
   * Identifies this daemon's containers. Must be stable across restarts and unique among the
   * daemons that share the engine.
   */
  readonly owner: string;
  /** Private tmpfs directory for secrets and configs. The engine must see it at the same path. */
  readonly memoryDirectory: string;
  readonly preferredMemoryDirectory?: PreferredDirectory | undefined;
  /** Awaited after the start of a container on an overlay, so that its networks are usable. */
  readonly onStarted?: ((containerId: string, signal: AbortSignal) => Promise<void>) | undefined;
  /** Runs an nftables script on the host, to protect ports on 127.0.0.1. */
  readonly runRules?: RunRules | undefined;
  readonly reloadProxy?:
    ((reload: ProxyReload, signal: AbortSignal) => Promise<boolean>) | undefined;
  readonly watchdog?: Watchdog | undefined;
  readonly restartPermits?: RestartPermits | undefined;
  /** Absent outside a cluster. */
  readonly imageStore?: ImageStoreAccess | undefined;
  /** For the logs of containers that are removed before their tasks. */
  readonly savedLogsDirectory?: string | undefined;
  readonly pools?: VolumePools | undefined;
  readonly cleanup?: CreateDeps["cleanup"];
  /** Called when the connection to the engine breaks. */
  readonly onDisconnected?: (() => void) | undefined;
}

export interface ProxyReload {
  readonly task: Task;
  readonly config: Uint8Array;
  readonly container: ContainerView;
  readonly http: DockerHttp;
  readonly networks: DockerNetworks;
  readonly files: MemoryFiles;
}
