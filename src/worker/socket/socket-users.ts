import { readFile } from "node:fs/promises";
import { OperationalError, ignoreNotFound, messageOf } from "../../base/errors.ts";
import { parseMountInfo } from "../../base/notation/mount-info.ts";
import { realClock as clock } from "../../system/real/clock.ts";
import { DockerHttp } from "../engine/docker/docker-http.ts";
import type { JsonView } from "../engine/json-view.ts";
import { DOCKER_SOCKET, isDockerSocket } from "./core/paths.ts";
import { engineSocket, isSameFile } from "./engine-socket.ts";
import type { SocketDeps } from "./socket-move.ts";

const SERVICE_LABEL = "com.docker.swarm.service.name";
/** Added to the request's timeout, for containers with a long stop timeout. */
const STOP_MS = 600_000;

/**
 * Restarts the standalone containers that still have the previous socket file mounted, after a move
 * in either direction. Services with such tasks are only reported.
 */
export async function restartSocketUsers({
  dockerSocket,
  report,
  signal,
}: SocketDeps): Promise<void> {
  const stale = await findStaleUsers(engineSocket(dockerSocket), signal);
  const serviceOf = (each: JsonView): string => each.at("Config", "Labels", SERVICE_LABEL).text();
  for (const name of new Set(stale.map(serviceOf).filter((each) => each !== "")))
    report(
      `Service ${name} keeps the previous socket until 'skein service update --force ${name}'`,
    );
  // Not the engine's socket: the manager's also restores a container's overlay networks.
  const http = new DockerHttp({ socketPath: DOCKER_SOCKET, clock });
  const failures: string[] = [];
  for (const container of stale.filter((each) => serviceOf(each) === "")) {
    const name = container.at("Name").text().slice(1);
    report(`Restarting container ${name}, which mounts ${DOCKER_SOCKET}`);
    const path = `/containers/${container.at("Id").text()}/restart`;
    await http.call({ method: "POST", path, extraMs: STOP_MS }, signal).catch((error: unknown) => {
      signal.throwIfAborted();
      failures.push(`Cannot restart container ${name}: ${messageOf(error)}`);
    });
  }
  http.close();
  if (failures.length > 0) throw new OperationalError("unavailable", failures.join("\n"));
}

async function findStaleUsers(socketPath: string, signal: AbortSignal): Promise<JsonView[]> {
  const http = new DockerHttp({ socketPath, clock });
  const stale: JsonView[] = [];
  try {
    for (const listed of (await http.call({ path: "/containers/json" }, signal)).items()) {
      const mounts = listed.at("Mounts").items();
      if (!mounts.some((mount) => isDockerSocket(mount.at("Source").text()))) continue;
      const path = `/containers/${listed.at("Id").text()}/json`;
      const container = await http.call({ path }, signal).catch(ignoreNotFound);
      if (container && (await hasOtherSocket(container.at("State", "Pid").number())))
        stale.push(container);
    }
    return stale;
  } finally {
    http.close();
  }
}

/**
 * Takes the mount point from the kernel: the configured one may pass a link such as /var/run, which
 * would resolve on the host.
 */
async function hasOtherSocket(pid: number): Promise<boolean> {
  const mounts = await readFile(`/proc/${pid}/mountinfo`, "utf8").catch(() => "");
  for (const { root, point } of parseMountInfo(mounts)) {
    if (!/\/docker\.sock(\/\/deleted)?$/.test(root)) continue;
    if (!(await isSameFile(`/proc/${pid}/root${point}`, DOCKER_SOCKET))) return true;
  }
  return false;
}
