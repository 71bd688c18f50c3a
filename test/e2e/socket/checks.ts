import { stat } from "node:fs/promises";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";

export const SOCKET_MOUNT = "/var/run/docker.sock:/var/run/docker.sock";
/** Starts a standalone container that mounts the socket file, and restarts with the engine. */
export const RUN_USER = `docker run -d --name user --restart always --stop-signal KILL -v ${SOCKET_MOUNT} ${IMAGE}`;
/** Prints the names and contents of all files that a move may change. */
export const LIST_CONFIG =
  "cd /etc; touch default/docker; find $(find systemd/system docker default/docker ! -type d | sort) -printf '%p %m %U\\n' -type f -exec cat {} ';'";

/** Checks which daemon answers at Docker's path, and that the container `user` has that socket. */
export async function checkServedBy(
  t: ExecutionContext,
  system: SystemdHost,
  expected: "skein" | "engine",
  when: string,
): Promise<void> {
  const version = await system.sh("docker version");
  t.is(version.includes("Skein") ? "skein" : "engine", expected, when);
  const { ino } = await stat(system.path("/run/docker.sock"));
  t.is(await system.sh("docker exec user stat -c %i /var/run/docker.sock"), String(ino), when);
}

export function mainPid(system: SystemdHost, unit: string): Promise<string> {
  return system.sh(`systemctl show --property MainPID --value ${unit}`);
}
