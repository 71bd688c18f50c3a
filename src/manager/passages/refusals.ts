import { OperationalError } from "../../base/errors.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { Node, Task } from "../../model/generated/types.ts";
import { isUp } from "../../model/node/condition.ts";
import { taskName } from "../../model/task/task-name.ts";
import type { ReadTx } from "../store/store.ts";

/** Throws if remote container access is disabled for the cluster. */
export function checkAllowed(tx: ReadTx): void {
  for (const { spec } of tx.clusters.all()) {
    if (LABELS.remoteContainers.read(spec.annotations.labels) === "on") continue;
    throw new OperationalError(
      "permissionDenied",
      "Containers on other nodes cannot be reached: this swarm forbids it. " +
        '"skein swarm update --remote-containers on" allows it; or connect to the node itself',
    );
  }
}

/** Builds an error that explains why the container's node accepts no passages, with a remedy. */
export function notListeningError(
  task: Task,
  containerId: string,
  node: Node | undefined,
): OperationalError {
  const host = node?.description?.hostname ?? task.nodeId;
  const location = `Container ${containerId.slice(0, 12)} of task ${taskName(task)} is on node ${host}`;
  if (!node) {
    return new OperationalError(
      "unavailable",
      `${location}, which is no longer part of this swarm`,
    );
  }
  if (isDockerEngine(node)) {
    return new OperationalError(
      "failedPrecondition",
      `${location}, which runs Docker Engine rather than Skein: connect to that host`,
    );
  }
  if (LABELS.remoteContainers.read(node.description?.engine?.labels) === "off") {
    return new OperationalError(
      "permissionDenied",
      `${location}, whose daemon runs with --no-remote-containers: connect to that host`,
    );
  }
  if (!isUp(node)) {
    return new OperationalError("unavailable", `${location}, which is down`);
  }
  return new OperationalError(
    "unavailable",
    `${location}, which is not accepting requests from managers: it has no Docker Engine, runs an older ` +
      "Skein, or has just connected. Try again, or connect to that host",
  );
}
