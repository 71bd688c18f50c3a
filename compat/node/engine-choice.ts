import type { DaemonOptions } from "../../src/node/config/daemon-options.ts";
import { queryDocker } from "../../src/node/engine/docker-socket.ts";
import type { EngineKind } from "../../src/node/engine/engine-kind.ts";
import type { Log } from "../../src/system/log.ts";

/** In Skein 1659a7a, `auto` fell back to the process engine. */
export async function chooseEngine(
  { engine = "auto", dockerSocket }: Pick<DaemonOptions, "engine" | "dockerSocket">,
  log: Log,
  signal: AbortSignal,
): Promise<EngineKind> {
  if (engine !== "auto") return engine;
  if (await queryDocker(dockerSocket, "/info", signal).catch(() => undefined)) return "docker";
  log.warn("Docker Engine does not answer: tasks run as host processes, without isolation", {
    path: dockerSocket,
  });
  return "process";
}
