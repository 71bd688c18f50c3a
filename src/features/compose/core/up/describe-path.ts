import { displayName } from "../../../../model/node/node-name.ts";
import type { PathDecision } from "./decide-paths.ts";
import { isWritten, locationOf, type ProjectMount, type Storage } from "./host-path.ts";
import { replacingAdvice } from "./path-changes.ts";
import type { Copy } from "./rewrite-paths.ts";
import { isHostData, isLive } from "./staying-paths.ts";

/** Returns the rest of a line that begins with the service and the path, unless that needs no remark. */
export function describePath(
  path: ProjectMount,
  decision: PathDecision,
  volume?: string,
): string | undefined {
  const [copy, storage] = [decision.copies.get(path), decision.storage.get(path)];
  if (copy) return describeCopy(path, copy, decision);
  if (!storage) return describeOwn(path, decision);
  const node = decision.cluster.nodes.find(({ id }) => id === storage.nodeId);
  if (volume !== undefined) {
    const isStale =
      path.hasFiles && decision.cluster.data.get(storage.name)?.convertedTo !== undefined;
    return `is in volume ${volume} on ${node ? displayName(node) : "its node"}${isStale ? "; the files here are not used" : ""}`;
  }
  const describe = storage.directory === undefined ? describeVolume : describeDirectory;
  return describe(path, storage, node ? displayName(node) : "its node", decision);
}

function describeCopy(path: ProjectMount, copy: Copy, decision: PathDecision): string {
  if (path.kind === "missing") return "does not exist, so it is an empty directory";
  const travels = `travels with the deployment, as a ${copy.kind === "secrets" ? "secret" : "config"}`;
  if (path.use.read_only !== true)
    return `${travels}; it is read-only, and writes fail unless you add :rw`;
  if (!isLive(path, decision)) return travels;
  return `${travels}; later changes arrive only with the next one, because the service cannot be kept on this node`;
}

function describeDirectory(
  path: ProjectMount,
  storage: Storage,
  host: string,
  { obstacles, cluster }: PathDecision,
): string {
  const [location, obstacle] = [locationOf(storage), obstacles.get(path)];
  if (path.storage && locationOf(path.storage) !== location)
    return `is now ${location} on ${host}, and no longer ${locationOf(path.storage)}`;
  const isHere = cluster.isOnNode && storage.nodeId === cluster.ownId && location === path.source;
  return [
    obstacle === undefined ? "" : `${obstacle}, so it `,
    `stays a bind mount${location === path.source ? "" : ` of ${location}`} on ${host}, which ties the service to that node`,
    path.hasFiles && !isHere ? "; the files here are not used" : "",
  ].join("");
}

function describeVolume(
  path: ProjectMount,
  { name, subpath }: Storage,
  host: string,
  { actions }: PathDecision,
): string {
  const volume = `${subpath === "" ? "" : "a part of "}volume ${name} on ${host}`;
  switch (actions.get(name) ?? "none") {
    case "fill":
      return `becomes ${volume}, which ${path.hasFiles ? "is filled from here" : "starts empty"}`;
    case "update":
      return `is ${volume}, which gets the changes from here`;
    case "withhold":
      return `is ${volume}; local changes are not copied to it, because it may hold data. ${replacingAdvice(name)}`;
    case "none":
      return `is ${volume}`;
  }
}

function describeOwn(path: ProjectMount, decision: PathDecision): string | undefined {
  if (path.source.endsWith("/docker.sock"))
    return "is the engine of the task's node, which lists only that node's containers";
  const own = "is the path of that name on each task's node";
  if (!isHostData(path, decision)) return isWritten(path) ? own : undefined;
  return `${own}; if only one node has its files, constrain the service to that node`;
}
