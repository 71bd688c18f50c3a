import { must } from "../../../../base/assert.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { isOnEveryNode } from "../../../../model/task/system-paths.ts";
import { wantsCover } from "../cover/settings.ts";
import type { ProjectService } from "../project/project-service.ts";
import { admits, staysOn } from "./choose-storage.ts";
import { isWritten, type HostPath, type PathInput, type ProjectMount } from "./host-path.ts";
import { isGlobal, runsAnywhere, serviceLabelsOf } from "./service-labels.ts";

/** Returns the paths whose data is on one node. The others travel, or are each node's own. */
export function stayingPaths(
  paths: readonly ProjectMount[],
  input: PathInput,
): readonly ProjectMount[] {
  const candidates = paths.filter((path) => path.relative !== undefined || isHostData(path, input));
  const bound = candidates.filter((path) =>
    path.relative === undefined ? staysAbsolute(path, input) : staysBeside(path),
  );
  const written = bound.filter(isWritten);
  const staying = candidates.filter(
    (path) => bound.includes(path) || written.some((writer) => seesWrites(path, writer)),
  );
  for (const path of paths.filter((each) => !staying.includes(each) && isLive(each, input))) {
    const fits = staysOn(input.cluster.ownId, path, staying, input);
    const service = serviceOf(path, input);
    // A guess must not tie a service that is meant to survive this host.
    const mayTie = isKnownLive(path, service) || !wantsCover(service, input.model);
    if (fits && mayTie && !isSpread(service)) staying.push(path);
  }
  return staying;
}

/** True if there are signs that a copy of this host's path would become stale. */
export function isLive(path: ProjectMount, input: PathInput): boolean {
  const service = serviceOf(path, input);
  if (path.relative === undefined || !input.cluster.isOnNode || runsAnywhere(service)) return false;
  if (isKnownLive(path, service)) return true;
  // A guess does not move a service that is deployed.
  return path.looksLive && path.deployedAs !== "copy" && path.deployedAs !== "emptyCopy";
}

function isKnownLive(path: ProjectMount, service: ProjectService): boolean {
  const isDeclared = LABELS.volumes.find(serviceLabelsOf(service)) === "home";
  return path.kind !== "file" && (isDeclared || path.hasOtherWriter);
}

/** True for an absolute path that may differ between nodes, unless the user has allowed for that. */
export function isHostData(path: HostPath, input: PathInput): boolean {
  const service = serviceOf(path, input);
  const isSystem = isOnEveryNode(path.source, isWritten(path) ? "write" : "read");
  return path.kind !== "special" && !isSystem && !isGlobal(service) && !runsAnywhere(service);
}

function staysBeside(path: ProjectMount): boolean {
  const isOnlyOnHost = !path.hasFiles && path.storage !== undefined && path.deployedAs !== "copy";
  return isWritten(path) || path.hasHome || isOnlyOnHost;
}

function staysAbsolute(path: ProjectMount, input: PathInput): boolean {
  const service = serviceOf(path, input);
  const { hasHome, deployedAs, storage } = path;
  if (hasHome && deployedAs === "home") return true;
  if (isWritten(path) && (hasHome || (service.deploy?.replicas ?? 1) <= 1)) return true;
  // The path of a deployed service may be shared storage, or have files on each of its nodes.
  if (deployedAs === "own" || isSpread(service)) return false;
  return isWritten(path) || admits(storage?.nodeId ?? input.host.nodeId, [path.service], input);
}

/** True if the files ask for tasks on several nodes. */
function isSpread(service: ProjectService): boolean {
  const { deploy: { replicas = 1, placement } = {}, ports = [] } = service;
  const perNode = ports.some(({ mode }) => mode === "host") ? 1 : placement?.max_replicas_per_node;
  return isGlobal(service) || (perNode !== undefined && perNode > 0 && replicas > perNode);
}

function seesWrites(path: HostPath, writer: HostPath): boolean {
  if (path.source === writer.source) return true;
  // A service that mounts the whole project does not write the configuration files of the others.
  if (path.kind === "file" && writer.relative === "") return false;
  if (isInside(path.source, writer.source)) return true;
  return path.relative !== undefined && isInside(writer.source, path.source);
}

function serviceOf({ service }: HostPath, { model }: PathInput): ProjectService {
  return must(model.services.get(service), "a path belongs to a service");
}
