import { realClock } from "../../../src/system/real/clock.ts";
import { DockerEngine } from "../../../src/worker/engine/docker/docker.ts";
import type { Host } from "./host.ts";

const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };

let ownerCount = 0;

/** An engine client sees only the tasks of its owner. */
export function newOwner(): string {
  return `owner-${ownerCount++}`;
}

export function memoryDirectoryOf(owner: string): string {
  return `/dev/shm/skein-e2e-${process.pid}-${owner}`;
}

/** Opens the agent's client for a host's engine. */
export function open(
  host: Host,
  owner = newOwner(),
  memoryDirectory = memoryDirectoryOf(owner),
): DockerEngine {
  const { socketPath } = host;
  return new DockerEngine({ socketPath, owner, clock: realClock, log: silent, memoryDirectory });
}
