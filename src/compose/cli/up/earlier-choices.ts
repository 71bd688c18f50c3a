import { existsSync } from "node:fs";
import { hostname, release, totalmem } from "node:os";
import { node as nodeJson } from "../../../api/json/node-json.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { EngineClient } from "../../../cli/client/client.ts";
import { homeOf, listVolumes } from "../../../volumes/cli/volume-client.ts";
import { refuse } from "../../../cli/command.ts";
import {
  storageBelow,
  type Ancestor,
  type HostPath,
  type PathCluster,
  type Storage,
} from "../../core/up/host-path.ts";
import type { ContainerSpec } from "../../../cli/engine-api/container.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import type { Volume } from "../../../volumes/cli/volume-types.ts";
import { listStackObjects } from "../stack/stack-labels.ts";

const STARTED_STATES = ["running", "complete", "shutdown", "failed"];
/** Docker and Podman create these files in their containers. */
const CONTAINER_MARKS = ["/.dockerenv", "/run/.containerenv"];

export function tieLabel({ name }: Ancestor): string {
  return LABELS.tiedPath.key + name;
}

/**
 * Finds where earlier deployments have put a project's paths. The record of a bind mount is a label
 * of its node, and that of a volume is the volume, so both outlast `down`.
 */
export class EarlierChoices {
  readonly cluster: PathCluster;
  readonly #project: string;
  readonly #services: readonly Service[];
  readonly #tasks: readonly Task[];

  private constructor(
    project: string,
    cluster: PathCluster,
    services: readonly Service[],
    tasks: readonly Task[],
  ) {
    this.cluster = cluster;
    this.#project = project;
    this.#services = services;
    this.#tasks = tasks;
  }

  static async read(client: EngineClient, project: string): Promise<EarlierChoices> {
    const [cluster, services, tasks] = await Promise.all([
      readCluster(client),
      listStackObjects<Service>(client, "services", project),
      listStackObjects<Task>(client, "tasks", project),
    ]);
    return new EarlierChoices(project, cluster, services, tasks);
  }

  /** True if the path itself has a record, which then also holds if the path becomes read-only. */
  isRecorded(path: HostPath): boolean {
    return this.#recordOf(path.ancestry[0]) !== undefined;
  }

  /** True if the service now has a copy of the path. */
  hasTravelled(path: HostPath): boolean {
    const container = this.#serviceOf(path)?.Spec.TaskTemplate.ContainerSpec;
    return [
      ...(container?.Secrets ?? []).map(({ SecretName }) => SecretName),
      ...(container?.Configs ?? []).map(({ ConfigName }) => ConfigName),
    ].some((name) => name.startsWith(path.ancestry[0].name));
  }

  storageOf(path: HostPath): Storage | undefined {
    const [storage = this.#deployedStorage(path)] = path.ancestry.flatMap((ancestor) => {
      const record = this.#recordOf(ancestor);
      return record ? storageBelow(record, ancestor.subpath) : [];
    });
    const { isOnNode, connectedId } = this.cluster;
    const isHere = isOnNode && storage?.type === "bind" && storage.nodeId === connectedId;
    // The project's folder was moved or renamed, with its data.
    const hasMoved = isHere && path.kind !== "missing" && !existsSync(storage.source);
    return hasMoved ? { ...storage, source: path.source } : storage;
  }

  #recordOf(ancestor: Ancestor): Storage | undefined {
    const [{ nodes, volumes }, { name }, key] = [this.cluster, ancestor, tieLabel(ancestor)];
    const tied = nodes.filter(({ spec }) => key in spec.annotations.labels);
    if (tied.length > 1) {
      const names = tied.map(displayName).join(" and ");
      refuse(`${names} have the label ${key}: keep it only on the node with the current data`);
    }
    const source = tied[0]?.spec.annotations.labels[key];
    if (tied[0] && source !== undefined) return { type: "bind", nodeId: tied[0].id, source };
    if (!volumes.has(name)) return undefined;
    return { type: "volume", nodeId: volumes.get(name), source: name, subpath: "" };
  }

  /** Finds the bind mount of a service that `stack deploy` created, or whose node was removed. */
  #deployedStorage(path: HostPath): Storage | undefined {
    const service = this.#serviceOf(path);
    const { ContainerSpec: container, Placement: placement } = service?.Spec.TaskTemplate ?? {};
    const source = bindSourceOf(container, path);
    if (source === undefined) return undefined;
    const started = this.#tasks
      .filter((task) => task.ServiceID === service?.ID && task.NodeID !== undefined)
      .filter((task) => STARTED_STATES.includes(task.Status.State))
      .filter((task) => bindSourceOf(task.Spec.ContainerSpec, path) === source)
      .sort((a, b) => Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt));
    const task = started.find(({ Status: status }) => status.State === "running") ?? started[0];
    const tiedId = /^node\.id==(\w+)$/m.exec(placement?.Constraints?.join("\n") ?? "")?.[1];
    const nodeId = task?.NodeID ?? tiedId;
    return nodeId === undefined ? undefined : { type: "bind", nodeId, source };
  }

  #serviceOf({ service }: HostPath): Service | undefined {
    return this.#services.find(({ Spec: spec }) => spec.Name === `${this.#project}_${service}`);
  }
}

/** Returns the source under which the container mounts the path, which may be in another checkout. */
function bindSourceOf(container: ContainerSpec | undefined, path: HostPath): string | undefined {
  const mount = container?.Mounts?.find(({ Target: target }) => target === path.use.target);
  const source =
    mount?.Type === "bind" ? mount.Source : mount?.VolumeOptions?.DriverConfig?.Options?.["device"];
  const ending = path.relative === undefined ? undefined : `/${path.relative}`;
  return source === path.source || (ending && source?.endsWith(ending)) ? source : undefined;
}

async function readCluster(client: EngineClient): Promise<PathCluster> {
  const isDeployer = await client.isDeployer();
  const [info, swarm, nodes, volumes] = await Promise.all([
    client.get<Info>("/info"),
    isDeployer ? undefined : client.get<Swarm>("/swarm"),
    client.get<unknown[]>("/nodes"),
    listVolumes(client),
  ]);
  return {
    nodes: nodes.map((each) => nodeJson.read(each, "")),
    connectedId: info.Swarm?.NodeID ?? "",
    isOnNode: !isDeployer && client.host.startsWith("unix://") && isThisMachine(info),
    volumes: new Map(volumes.map((volume) => [volume.Name, nodeIdOf(volume)])),
    hasHomes: LABELS.volumes.find((swarm ?? info.Swarm?.Cluster)?.Spec.Labels) === "home",
  };
}

/** A Unix socket can also be forwarded from another machine, or mounted in a container. */
function isThisMachine({ Name: name, KernelVersion: kernel, MemTotal: memory }: Info): boolean {
  if (name === hostname()) return true;
  // The daemon may have `--hostname`.
  return kernel === release() && memory === totalmem() && !CONTAINER_MARKS.some(existsSync);
}

function nodeIdOf(volume: Volume): string | undefined {
  return (homeOf(volume) ?? (volume.Copies.length === 1 ? volume.Copies[0] : undefined))?.NodeID;
}
