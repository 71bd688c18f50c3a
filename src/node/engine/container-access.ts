import { LocalEngine } from "../../api/engine/local-engine.ts";
import { ContainerServer } from "../../api/engine/remote/container-server.ts";
import type { Context } from "../../system/context.ts";
import type { PassageServer } from "../../worker/agent/passages.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import type { EngineKind } from "./engine-kind.ts";
import { portDialer } from "./port-dialer.ts";

/** Serves managers' requests for this host's containers. */
export interface ContainerAccess {
  readonly server: PassageServer;
  close(): void;
}

/** Returns undefined for the process engine and with `--no-remote-containers`. */
export function openContainers(
  engineKind: EngineKind,
  { dockerSocket, remoteContainers = true }: DaemonOptions,
  { clock, log }: Pick<Context, "clock" | "log">,
): ContainerAccess | undefined {
  if (engineKind !== "docker" || !remoteContainers) return undefined;
  const engine = new LocalEngine(dockerSocket, clock);
  const server = new ContainerServer({ engine, log, dialPort: portDialer() });
  return { server, close: () => engine.close() };
}
