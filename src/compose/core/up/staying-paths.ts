import { LABELS } from "../../../model/labels/table.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { isInside, type HostPath } from "./host-path.ts";

/** Every node has its own of these, and they hold no data of a service. */
export const SYSTEM_PATH =
  /^\/(?:(?:dev|proc|sys|run|var\/run|lib\/modules|tmp\/\.X11-unix)(?:\/|$)|(?:etc\/(?:localtime|timezone)|tmp)?$)|\.sock$/;

/**
 * Returns the paths whose data must be on one node: those that a container writes, those that share
 * files with them, and those for which `isBound` is true.
 */
export function stayingPaths(
  model: ProjectModel,
  paths: readonly HostPath[],
  isBound: (path: HostPath) => boolean,
): readonly HostPath[] {
  const serviceOf = ({ service }: HostPath): ProjectService | undefined =>
    model.services.get(service);
  const candidates = paths.filter(
    (path) => path.relative !== undefined || mayTie(path, serviceOf(path)),
  );
  const written = candidates.filter(
    (path) => isWritten(path) && (path.relative !== undefined || isSingle(serviceOf(path))),
  );
  return candidates.filter(
    (path) => isBound(path) || written.some((writer) => seesWrites(path, writer)),
  );
}

/** Most files without `:ro` are only read, so a file counts only if there is a sign of writes. */
export function isWritten({ use, kind }: HostPath): boolean {
  return kind === "file" ? use.read_only === false : use.read_only !== true;
}

function seesWrites(path: HostPath, writer: HostPath): boolean {
  if (path.source === writer.source) return true;
  // A service that mounts the whole project does not write the configuration files of the others.
  if (path.kind === "file" && writer.relative === "") return false;
  if (isInside(path.source, writer.source)) return true;
  return path.relative !== undefined && isInside(writer.source, path.source);
}

function mayTie(path: HostPath, service: ProjectService | undefined): boolean {
  const isGlobal = service?.deploy?.mode?.startsWith("global") === true;
  return path.kind !== "special" && !isGlobal && isLocalData(path, service);
}

/**
 * True if a node creates the path when it is missing, as Compose does. An empty directory in place of
 * a read-only path, or of shared storage that is not mounted, would only hide the mistake.
 */
export function isCreated(path: HostPath, service: ProjectService | undefined): boolean {
  return path.relative === undefined && isWritten(path) && isLocalData(path, service);
}

function isLocalData({ source }: HostPath, service: ProjectService | undefined): boolean {
  return !SYSTEM_PATH.test(source) && !runsAnywhere(service);
}

export function isSingle(service: ProjectService | undefined): boolean {
  const { mode = "replicated", replicas = 1 } = service?.deploy ?? {};
  return !mode.startsWith("global") && replicas <= 1;
}

/** True if the user has stated that the service's storage is the same, or disposable, on all nodes. */
export function runsAnywhere(service: ProjectService | undefined): boolean {
  const labels = { ...Object.fromEntries(service?.deploy?.labels ?? []), ...service?.["x-skein"] };
  return LABELS.volumes.find(labels) === "any";
}
