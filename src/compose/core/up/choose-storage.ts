import { deepEqual } from "../../../base/object/deep-equal.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import {
  NodeSpec_Availability,
  NodeStatus_State,
  type Node,
} from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { scopedName } from "../model.ts";
import type { ProjectModel } from "../project/project-service.ts";
import type { Report } from "../report.ts";
import { constraintsOf } from "./volume-groups.ts";
import {
  isInside,
  storageBelow,
  type HostPath,
  type PathCluster,
  type Storage,
} from "./host-path.ts";
import { isWritten } from "./staying-paths.ts";

/** Older engines ignore a volume's subpath, and mount the whole volume. */
const SUBPATH_ENGINE = 26;

export interface StorageInput {
  readonly project: string;
  readonly model: ProjectModel;
  readonly cluster: PathCluster;
  /** The choices of earlier deployments. */
  readonly earlier: ReadonlyMap<HostPath, Storage>;
  /** The reason for each path that cannot travel. */
  readonly obstacles: ReadonlyMap<HostPath, string>;
}

/** Chooses the storage of the paths that stay on one node. Reports those that have none. */
export function chooseStorage(
  paths: readonly HostPath[],
  input: StorageInput,
  report: Report,
): ReadonlyMap<HostPath, Storage> {
  const chosen = new Map<HostPath, Storage>();
  for (const group of groupsOf(paths)) {
    const node = nodeOf(group, input);
    for (const path of node.ok ? group : group.slice(0, 1)) {
      const storage = node.ok ? storageOf(path, group, node.value, input) : node;
      if (storage.ok) chosen.set(path, storage.value);
      else reportPath(report, path, storage.error);
    }
  }
  return chosen;
}

export function reportPath(report: Report, { service, use }: HostPath, message: string): void {
  report.error(use.at, `services.${service}.volumes`, `${use.source ?? ""} ${message}`);
}

/** Paths need the same node if one service mounts both, or if one contains the other. */
function groupsOf(paths: readonly HostPath[]): readonly (readonly HostPath[])[] {
  let groups: (readonly HostPath[])[] = [];
  for (const path of paths) {
    const isRelated = ({ service, source }: HostPath): boolean =>
      service === path.service || isInside(source, path.source) || isInside(path.source, source);
    const related = groups.filter((group) => group.some(isRelated));
    groups = [...groups.filter((group) => !related.includes(group)), [...related.flat(), path]];
  }
  return groups;
}

function nodeOf(group: readonly HostPath[], input: StorageInput): Result<Node, string> {
  const { model, cluster, earlier } = input;
  const services = [...new Set(group.map(({ service }) => service))];
  const constraints = services.flatMap((name) => constraintsOf(model.services.get(name)));
  const names = services.join(" and ");
  const dataIds = new Set(group.flatMap((path) => earlier.get(path)?.nodeId ?? []));
  if (dataIds.size === 0) {
    const node = candidates(services, input).find((each) => satisfiesAll(each, constraints));
    return node
      ? ok(node)
      : err(`needs a node that meets the constraints of ${names}: change them`);
  }
  const [node, ...others] = cluster.nodes.filter(({ id }) => dataIds.has(id));
  if (!node || others.length + 1 < dataIds.size) {
    return err(
      "has its data on a node that has left the swarm: restore the data on another node, or start " +
        'afresh, as docs/deploy/compose-paths.md describes under "Change the node"',
    );
  }
  if (others.length > 0) {
    const hosts = [node, ...others].map(displayName).join(" and ");
    return err(`and the other paths of ${names} need one node, but are on ${hosts}: move the data`);
  }
  if (satisfiesAll(node, constraints)) return ok(node);
  return err(
    `has its data on ${displayName(node)}, which the constraints of ${names} exclude: change them, or move the data`,
  );
}

/** Lists the nodes of the services' volumes, then the connected node, then the others. */
function candidates(
  services: readonly string[],
  { project, model, cluster }: StorageInput,
): readonly Node[] {
  const uses = services.flatMap((name) => model.services.get(name)?.volumes ?? []);
  const homeIds = uses.flatMap(({ type, source = "" }) => {
    const volume = type === "volume" ? model.volumes.get(source) : undefined;
    return volume ? (cluster.volumes.get(scopedName(project, source, volume)) ?? []) : [];
  });
  const available = cluster.nodes.filter(
    ({ spec, status }) =>
      status.state === NodeStatus_State.READY && spec.availability !== NodeSpec_Availability.DRAIN,
  );
  return [
    ...cluster.nodes.filter(({ id }) => homeIds.includes(id)),
    ...available.filter(({ id }) => id === cluster.connectedId),
    // Only a node with this feature can fill a volume.
    ...available.filter((node) => hasFeature(node, FEATURES.volumeHomes)),
    ...available,
  ];
}

/** A path inside another one is a part of that one's storage, so that both show the same files. */
function storageOf(
  path: HostPath,
  group: readonly HostPath[],
  node: Node,
  input: StorageInput,
): Result<Storage, string> {
  const root = group.reduce(
    (outer, each) => (isInside(outer.source, each.source) ? each : outer),
    path,
  );
  const earlier = input.earlier.get(path);
  const outer = input.earlier.get(root) ?? newStorage(root, node, input.cluster);
  const storage = storageBelow(outer, path.source.slice(root.source.length + 1));
  if (earlier && !deepEqual(earlier, storage)) {
    return err(
      `has its data in ${earlier.source}, outside the storage of ${root.use.source ?? ""}: mount only one of them`,
    );
  }
  if (storage.type === "bind") return ok(storage);
  const engine = Number.parseInt(node.description?.engine?.engineVersion ?? "", 10);
  if (storage.subpath !== "" && engine < SUBPATH_ENGINE) {
    return err(
      `is a part of volume ${storage.source}, which needs Docker Engine ${SUBPATH_ENGINE} or newer on ${displayName(node)}: upgrade it, or mount the whole directory`,
    );
  }
  if (earlier || path.source !== root.source) return ok(storage);
  const onNode = `run the command on ${displayName(node)}`;
  const obstacle = input.obstacles.get(path);
  if (obstacle !== undefined) return err(`${obstacle}: copy it into the image, or ${onNode}`);
  if (path.kind === "directory" || path.kind === "missing" || !isWritten(path)) return ok(storage);
  return err(`is a writable file: add :ro, mount its directory instead, or ${onNode}`);
}

function newStorage(
  { source, relative, ancestry: [{ name }] }: HostPath,
  { id: nodeId }: Node,
  { isOnNode, connectedId }: PathCluster,
): Storage {
  return relative === undefined || (isOnNode && nodeId === connectedId)
    ? { type: "bind", nodeId, source }
    : { type: "volume", nodeId, source: name, subpath: "" };
}
