import { err, ok, type Result } from "../../../../base/result.ts";
import type { Node } from "../../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { convertedName, holdsSingleFile } from "../../../../model/task/origins.ts";
import { hasCover } from "../cover/settings.ts";
import type { Report } from "../report.ts";
import {
  isWritten,
  locationOf,
  reportPath,
  storageBelow,
  type HostPath,
  type PathInput,
  type ProjectMount,
  type Storage,
} from "./host-path.ts";
import {
  groupsBy,
  localVolumesOf,
  locationsOf,
  possibleNodes,
  preferActive,
  slotVolumesOf,
  type DataLocation,
} from "./volume-groups.ts";

/** Older engines ignore a volume's subpath, and mount the whole volume. */
const SUBPATH_ENGINE = 26;

export interface StorageInput extends PathInput {
  /** The reason for each path that cannot travel. */
  readonly obstacles: ReadonlyMap<HostPath, string>;
}

/**
 * Host paths that must be on one node, because their services share a path or a local volume.
 * `locations` are the nodes that already have data of these services.
 */
interface PathGroup {
  readonly paths: readonly ProjectMount[];
  readonly services: readonly string[];
  readonly locations: readonly DataLocation[];
}

/** Finds the storage of the paths that stay on one node. Reports those that have none. */
export function chooseStorage(
  paths: readonly ProjectMount[],
  input: StorageInput,
  report: Report,
): ReadonlyMap<ProjectMount, Storage> {
  const chosen = new Map<ProjectMount, Storage>();
  for (const group of groupsOf(paths, input)) {
    const node = nodeOf(group, input);
    for (const path of node.ok ? group.paths : group.paths.slice(0, 1)) {
      const storage = node.ok ? storageOf(path, group, node.value, input) : node;
      if (storage.ok) chosen.set(path, storage.value);
      else reportPath(report, path, storage.error);
    }
  }
  return chosen;
}

/** True if the node is neither drained nor excluded by the services' constraints. */
export function admits(nodeId: string, services: readonly string[], input: PathInput): boolean {
  const nodes = possibleNodes(services, [], input);
  return nodes.ok && nodes.value.some(({ id }) => id === nodeId);
}

/** True if the path would be on that node if it stayed like the others. */
export function staysOn(
  nodeId: string,
  path: ProjectMount,
  others: readonly ProjectMount[],
  input: PathInput,
): boolean {
  const group = groupsOf([...others, path], input).find(({ paths }) => paths.includes(path));
  const node = group && nodeOf(group, input);
  return node?.ok === true && node.value.id === nodeId;
}

function groupsOf(all: readonly ProjectMount[], input: PathInput): readonly PathGroup[] {
  const { project, model, cluster } = input;
  const groups = groupsBy(model, (service, key) => [
    ...localVolumesOf(project, model, service, cluster.data),
    ...all.filter((path) => path.service === key).map((path) => outermost(path, all).source),
  ]);
  return groups.map(({ services, volumes }) => {
    const paths = all.filter(({ service }) => services.includes(service));
    const earlier = paths.flatMap(({ storage: { name = "", nodeId } = {} }) =>
      nodeId === undefined ? locationsOf([name], cluster) : { name, nodeId },
    );
    const anonymous = services
      .flatMap((key) => slotVolumesOf(key, input))
      .map(({ name }) => name)
      .filter((name) => earlier.length === 0 || cluster.data.get(name)?.isMounted === true);
    return {
      paths,
      services,
      locations: [...locationsOf([...volumes, ...anonymous], cluster), ...earlier],
    };
  });
}

function outermost(path: ProjectMount, paths: readonly ProjectMount[]): ProjectMount {
  return paths.reduce((outer, each) => (isInside(outer.source, each.source) ? each : outer), path);
}

function nodeOf({ paths, services, locations }: PathGroup, input: PathInput): Result<Node, string> {
  const nodes = possibleNodes(services, locations, input);
  if (!nodes.ok) return err(`needs one node, but ${nodes.error}`);
  const hostId = hostIdOf(paths, input);
  const active = preferActive(nodes.value);
  return ok(
    nodes.value.find(({ id }) => id === hostId) ??
      // Only a node with this feature can fill a volume.
      active.find((node) => hasFeature(node, FEATURES.volumeHomes)) ??
      active[0],
  );
}

/** Returns the node on which `docker compose` would look for the paths. */
function hostIdOf(paths: readonly HostPath[], { cluster, host }: PathInput): string {
  const isHere = cluster.isOnNode && paths.some(({ relative }) => relative !== undefined);
  return isHere ? cluster.ownId : host.nodeId;
}

/** A path inside another one is a part of that one's storage, so that both show the same files. */
function storageOf(
  path: ProjectMount,
  group: PathGroup,
  node: Node,
  input: StorageInput,
): Result<Storage, string> {
  // From another checkout, a path beside the file would not be found below an absolute one.
  const alike = group.paths.filter(
    (each) => (each.relative === undefined) === (path.relative === undefined),
  );
  const root = outermost(path, alike);
  const earlier = alike.find((each) => each.source === root.source && each.storage)?.storage;
  const outer = earlier ?? newStorage(root, node, input);
  const storage = storageBelow(outer, path.source.slice(root.source.length + 1));
  const { convertedTo } = input.cluster.data.get(path.storage?.name ?? "") ?? {};
  if (convertedTo !== undefined && path.storage?.name !== storage.name)
    return err(
      `has its data in volume ${convertedTo}: deploy once without its standby before you mount ${root.use.source ?? ""} too`,
    );
  if (path.storage && locationOf(path.storage) !== locationOf(storage)) {
    return err(
      `has its data in ${locationOf(path.storage)}, outside the storage of ${root.use.source ?? ""}: mount only one of them`,
    );
  }
  const isVolume = storage.directory === undefined;
  const engine = Number.parseInt(node.description?.engine?.engineVersion ?? "", 10);
  if (isVolume && storage.subpath !== "" && engine < SUBPATH_ENGINE) {
    return err(
      `is a part of volume ${storage.name}, which needs Docker Engine ${SUBPATH_ENGINE} or newer on ${displayName(node)}: upgrade it, or mount the whole directory`,
    );
  }
  if (earlier || path.source !== root.source) return ok(storage);
  const problem =
    hostProblem(path, group, node, input) ??
    (isVolume ? fillProblem(path, storage, node, input) : undefined);
  return problem === undefined ? ok(storage) : err(problem);
}

function newStorage(
  path: HostPath,
  { id: nodeId }: Node,
  { cluster, host, model }: PathInput,
): Storage {
  const {
    source,
    relative,
    hasFiles,
    ancestry: [own],
  } = path;
  if (relative === undefined || (cluster.isOnNode && nodeId === cluster.ownId))
    return { ...own, nodeId, directory: source };
  const isFile = path.kind === "file" || path.kind === "stateFile";
  if (
    isFile &&
    hasCover(model) &&
    cluster.nodes.every((node) => hasFeature(node, FEATURES.origins))
  )
    return { ...own, nodeId, name: convertedName(own.name, true), directory: undefined };
  const isInFolder = nodeId === host.nodeId && host.folder !== "" && !relative.startsWith("..");
  return {
    ...own,
    nodeId,
    directory: isInFolder && !hasFiles ? `${host.folder}/${relative}` : undefined,
  };
}

/** A new path is the host's. It is another node's only if a constraint or a drain says so. */
function hostProblem(
  path: HostPath,
  { services, locations }: PathGroup,
  node: Node,
  input: PathInput,
): string | undefined {
  const { nodes, isOnNode, ownId } = input.cluster;
  const host = nodes.find(({ id }) => id === hostIdOf([path], input));
  if (!host || host === node || !locations[0] || !admits(host.id, services, input))
    return undefined;
  const isVisible = isOnNode && host.id === ownId;
  const isBeside = path.relative !== undefined;
  const matters = isBeside ? isVisible : isVisible ? path.hasFiles : !isWritten(path);
  if (!matters) return undefined;
  const [here, there, { name }] = [displayName(host), displayName(node), locations[0]];
  return (
    `is on ${here}, but ${name} keeps ${path.service} on ${there}: run "skein volume move ${name} ${here}", ` +
    `or add the constraint node.hostname==${there} to use ${isBeside ? "a copy in a volume" : "the path of that name"} there`
  );
}

function fillProblem(
  path: HostPath,
  { name }: Storage,
  node: Node,
  { obstacles }: StorageInput,
): string | undefined {
  const onNode = `run the command on ${displayName(node)}`;
  const obstacle = obstacles.get(path);
  if (obstacle !== undefined) return `${obstacle}: copy it into the image, or ${onNode}`;
  if (path.kind === "directory" || path.kind === "missing" || !isWritten(path)) return undefined;
  if (holdsSingleFile(name)) return undefined;
  return `is a writable file: add :ro, mount its directory instead, or ${onNode}`;
}
