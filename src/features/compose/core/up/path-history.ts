import type { ContainerSpec, ContainerSummary } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { serviceNameOf, STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isInside } from "../../../../model/task/directories.ts";
import type { Ancestor, HostPath, PathCluster, PathHistory, Storage } from "./host-path.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";

const STARTED_STATES = ["running", "complete", "shutdown", "failed"];

/** Everything that shows where earlier deployments, with any tool, have put a project's paths. */
export interface Traces {
  readonly project: { readonly name: string; readonly folder: string };
  readonly cluster: PathCluster;
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  /** All containers of the user's host. Empty if they cannot be listed. */
  readonly containers: readonly ContainerSummary[];
}

export function historyOf(path: HostPath, traces: Traces): PathHistory {
  const { project, cluster, services, tasks } = traces;
  const name = serviceNameOf(project.name, path.service);
  const service = services.find(({ Spec: spec }) => spec.Name === name);
  const [recorded] = path.ancestry.flatMap((each) => recordedStorage(each, cluster) ?? []);
  const earlier =
    recorded ?? (service && deployedStorage(path, service, tasks)) ?? composeStorage(path, traces);
  const moved = earlier ? undefined : movedStorage(path, cluster);
  return {
    storage: earlier ?? moved,
    hasHome: recorded?.subpath === "" || (moved !== undefined && path.kind !== "file"),
    deployedAs: service && deployedAs(path, service),
    hasOtherWriter: writersOf(path.source, traces).some(
      ({ Labels: labels }) =>
        (labels[STACK_LABEL] ?? labels[COMPOSE_LABELS.project]) !== project.name,
    ),
  };
}

/** Omits containers that mount the project's whole folder, such as an editor. */
export function writersOf(
  directory: string,
  { containers, project }: Traces,
): readonly ContainerSummary[] {
  return containers.filter(({ Mounts: mounts }) =>
    mounts?.some(
      ({ Source: source = "", RW: isWritable }) =>
        isWritable === true &&
        !isInside(project.folder, source) &&
        (isInside(source, directory) || isInside(directory, source)),
    ),
  );
}

function recordedStorage(ancestor: Ancestor, { data }: PathCluster): Storage | undefined {
  const { nodeIds = [], directory, convertedTo = ancestor.name } = data.get(ancestor.name) ?? {};
  if (nodeIds.length === 0) return undefined;
  const name = directory === undefined ? convertedTo : ancestor.name;
  return { ...ancestor, name, directory, nodeId: nodeIds.length === 1 ? nodeIds[0] : undefined };
}

/** Finds a path in another project's directory that was moved off this node, and is outdated here. */
function movedStorage(
  { source, relative, ancestry }: HostPath,
  { data, ownId, isOnNode }: PathCluster,
): Storage | undefined {
  if (relative !== undefined && !(isOnNode && relative.startsWith("../"))) return undefined;
  const moved = [...data.values()].find(
    ({ directory, supersededIds = [] }) =>
      directory !== undefined && isInside(source, directory) && supersededIds.includes(ownId),
  );
  return moved && { ...ancestry[0], directory: source, nodeId: moved.nodeIds[0] };
}

function deployedAs(path: HostPath, service: Service): PathHistory["deployedAs"] {
  const container = service.Spec.TaskTemplate.ContainerSpec;
  const [{ name }] = path.ancestry;
  const files = [
    ...(container?.Secrets ?? []).map(({ SecretName }) => SecretName),
    ...(container?.Configs ?? []).map(({ ConfigName }) => ConfigName),
  ];
  if (files.some((each) => each.startsWith(name))) return "copy";
  if (files.some((each) => each.startsWith(`empty-${name}`))) return "emptyCopy";
  if (LABELS.origins.read(container?.Labels)?.some((each) => isInside(path.source, each.path)))
    return "home";
  const source = bindSourceOf(container, path);
  if (source === undefined) return undefined;
  return hasDirectory(container, source) || pinnedIdOf(service) !== undefined ? "home" : "own";
}

function hasDirectory(container: ContainerSpec | undefined, source: string): boolean {
  return (
    LABELS.directories.read(container?.Labels)?.some(({ path }) => isInside(source, path)) === true
  );
}

/** Finds the bind mount of a service that `stack deploy` created, or that is pinned to a removed node. */
function deployedStorage(
  path: HostPath,
  service: Service,
  tasks: readonly Task[],
): Storage | undefined {
  const container = service.Spec.TaskTemplate.ContainerSpec;
  const directory = bindSourceOf(container, path);
  // Such a directory had a home, which the user has given up.
  if (directory === undefined || hasDirectory(container, directory)) return undefined;
  const started = tasks
    .filter((task) => task.ServiceID === service.ID && task.NodeID !== undefined)
    .filter((task) => STARTED_STATES.includes(task.Status.State))
    .filter((task) => bindSourceOf(task.Spec.ContainerSpec, path) === directory)
    .sort((a, b) => Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt));
  const task = started.find(({ Status: status }) => status.State === "running") ?? started[0];
  const nodeId = task?.NodeID ?? pinnedIdOf(service);
  return nodeId === undefined ? undefined : { ...path.ancestry[0], nodeId, directory };
}

function pinnedIdOf({ Spec: spec }: Service): string | undefined {
  return /^node\.id==(\w+)$/m.exec(spec.TaskTemplate.Placement?.Constraints?.join("\n") ?? "")?.[1];
}

/** Finds the path in the folder from which `docker compose` ran the project, if the command runs elsewhere. */
function composeStorage(
  { relative, source, use, ancestry }: HostPath,
  { project, cluster, containers }: Traces,
): Storage | undefined {
  for (const { Labels: labels, Mounts: mounts } of containers) {
    const folder = labels[COMPOSE_LABELS.folder];
    if (labels[COMPOSE_LABELS.project] !== project.name || !folder || relative === undefined)
      continue;
    const directory = resolved(folder, relative);
    const isMounted = mounts?.some((each) =>
      use.type === "bind" ? each.Source === directory : each.Destination === use.target,
    );
    if (isMounted === true && !(cluster.isOnNode && directory === source))
      return { ...ancestry[0], nodeId: cluster.ownId, directory };
  }
  return undefined;
}

/** Returns the source under which the container mounts the path, which may be in another checkout. */
function bindSourceOf(container: ContainerSpec | undefined, path: HostPath): string | undefined {
  const mount = container?.Mounts?.find(({ Target: target }) => target === path.use.target);
  const source =
    mount?.Type === "bind" ? mount.Source : mount?.VolumeOptions?.DriverConfig?.Options?.["device"];
  const ending = path.relative === undefined ? undefined : `/${path.relative}`;
  return source === path.source || (ending && source?.endsWith(ending)) ? source : undefined;
}

/** Both paths are normalized, so `..` occurs only at the start of `relative`. */
function resolved(folder: string, relative: string): string {
  const parts = folder.split("/").filter(Boolean);
  for (const part of relative.split("/").filter(Boolean)) {
    if (part === "..") parts.pop();
    else parts.push(part);
  }
  return `/${parts.join("/")}`;
}
