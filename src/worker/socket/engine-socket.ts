import { existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { DOCKER_SOCKET, MOVED_SOCKET, SOCKET_UNIT_FILE, isDockerSocket } from "./core/paths.ts";

/** True from `takeSocket` until `returnSocket`, across reboots. */
export function isSocketMoved(): boolean {
  return existsSync(SOCKET_UNIT_FILE);
}

/** Returns the path at which the engine listens now. Only Docker's default path can move. */
export function engineSocket(configured = DOCKER_SOCKET): string {
  return isDockerSocket(configured) && isSocketMoved() ? MOVED_SOCKET : configured;
}

/** For a process that outlives a move in either direction. `path` is a result of `engineSocket`. */
export function followEngineSocket(path: string): () => string {
  const configured = path === engineSocket() ? DOCKER_SOCKET : path;
  return () => engineSocket(configured);
}

/** False if either file is missing or cannot be read. */
export async function isSameFile(...paths: readonly [string, string]): Promise<boolean> {
  const [a, b] = await Promise.all(
    paths.map((path) => stat(path, { bigint: true }).catch(() => undefined)),
  );
  return a !== undefined && a.dev === b?.dev && a.ino === b.ino;
}
