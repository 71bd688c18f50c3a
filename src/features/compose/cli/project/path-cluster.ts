import { existsSync } from "node:fs";
import { hostname, release, totalmem } from "node:os";
import { node as nodeJson } from "../../../../api/json/node-json.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { ContainerSummary } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { directoryNameOf } from "../../../../model/task/origins.ts";
import type { Traces } from "../../core/up/path-history.ts";
import type { Swarm } from "../../../../cli/engine-api/swarm.ts";
import type { Info } from "../../../../cli/engine-api/system.ts";
import type { Node, VolumeSummary } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { GATES, gatedNode, gateRefusal } from "../../../../model/node/feature-gate.ts";
import { homeOf, listVolumes } from "../../../volumes/cli/volume-client.ts";
import type { ClusterData, PathCluster } from "../../core/up/host-path.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { listOnOwnHost, ownNodeIdOf } from "./own-host.ts";

/** Docker and Podman create these files in their containers. */
const CONTAINER_MARKS = ["/.dockerenv", "/run/.containerenv"];

export async function readPathCluster(client: EngineClient): Promise<PathCluster> {
  const isDeployer = await client.isDeployer();
  const [info, swarm, listed, volumes] = await Promise.all([
    client.get<Info>("/info"),
    isDeployer ? undefined : client.get<Swarm>("/swarm"),
    client.get<unknown[]>("/nodes"),
    listVolumes(client),
  ]);
  // Constraints test the actual role, but the JSON has only the desired one.
  const nodes = listed
    .map((each) => nodeJson.read(each, ""))
    .map((node) => ({ ...node, role: node.spec.desiredRole }));
  const existing = volumes
    .map((each) => [each.name, dataOf(each)] as const)
    .filter(([, { nodeIds }]) => nodeIds.length > 0);
  const data = new Map(existing);
  for (const [name, labelled] of labelledDirectories(nodes))
    data.set(name, { ...data.get(name), ...labelled });
  return {
    nodes,
    ownId: ownNodeIdOf(client, info),
    isOnNode: !isDeployer && client.host.startsWith("unix://") && isThisMachine(info),
    data,
    hasHomes: LABELS.volumes.find((swarm ?? info.Swarm?.Cluster)?.Spec.Labels) === "home",
    hasGroups: gateRefusal(GATES.dataGroups, nodes.map(gatedNode)) === undefined,
  };
}

function dataOf(volume: VolumeSummary): ClusterData {
  const home = homeOf(volume);
  const copies = home ? [home] : volume.copies.filter(({ role }) => role === "other");
  // Otherwise its path would count as new, and start empty.
  const isLost = copies.length === 0 && directoryNameOf(volume.name) !== undefined;
  const survivors = isLost ? volume.survivors.filter(({ isOffered }) => isOffered) : [];
  return {
    nodeIds: [...copies, ...survivors].map(({ nodeId }) => nodeId),
    hasHome: home !== undefined,
    isSurvivor: survivors.length > 0,
    directory: volume.path || undefined,
    isMounted: volume.services.length > 0,
    identity: volume.identity,
    supersededIds: volume.copies.flatMap(({ role, nodeId }) =>
      role === "superseded" ? nodeId : [],
    ),
  };
}

/**
 * Returns the directories that node labels tie to their nodes. The label is written before the leader
 * records the directory's home, and older managers record no home at all.
 */
function labelledDirectories(nodes: readonly Node[]): ReadonlyMap<string, ClusterData> {
  const found = new Map<string, ClusterData>();
  for (const { id, spec } of nodes) {
    for (const [key, directory] of Object.entries(spec.annotations.labels)) {
      if (!key.startsWith(LABELS.tiedPath.key)) continue;
      const name = key.slice(LABELS.tiedPath.key.length);
      found.set(name, {
        nodeIds: [...(found.get(name)?.nodeIds ?? []), id],
        directory,
        isMounted: true,
      });
    }
  }
  return found;
}

/** A Unix socket can also be forwarded from another machine, or mounted in a container. */
function isThisMachine({ Name: name, KernelVersion: kernel, MemTotal: memory }: Info): boolean {
  if (name === hostname()) return true;
  // The daemon may have `--hostname`.
  return kernel === release() && memory === totalmem() && !CONTAINER_MARKS.some(existsSync);
}

export async function readTraces(
  client: EngineClient,
  stack: string,
): Promise<Omit<Traces, "project" | "cluster">> {
  const isDeployer = await client.isDeployer();
  const [services, tasks, containers] = await Promise.all([
    listStackObjects<Service>(client, "services", stack),
    listStackObjects<Task>(client, "tasks", stack),
    isDeployer ? [] : listOnOwnHost<ContainerSummary>(client, "/containers/json", { all: true }),
  ]);
  return { services, tasks, containers };
}
