/** The path that Docker's clients use by default. */
export const DOCKER_SOCKET = "/var/run/docker.sock";
/** The same file: on a host with systemd, /var/run is a link to /run. */
export const PUBLIC_SOCKET = "/run/docker.sock";
/** The engine's socket while skeind serves `PUBLIC_SOCKET`. */
export const MOVED_SOCKET = "/run/docker-engine.sock";
/** A second name of skeind's socket file, from which `PUBLIC_SOCKET` is restored. */
export const SPARE_LINK = "/run/skein-docker.sock";

export const SOCKET_UNIT = "skein-docker.socket";
export const UNIT_DIRECTORY = "/etc/systemd/system";
/** Exists exactly while the engine's socket is moved. */
export const SOCKET_UNIT_FILE = `${UNIT_DIRECTORY}/${SOCKET_UNIT}`;

export function isDockerSocket(path: string): boolean {
  return path === DOCKER_SOCKET || path === PUBLIC_SOCKET;
}
