import type { HostPath, Storage } from "./host-path.ts";
import type { Copy } from "./rewrite-paths.ts";
import { isWritten } from "./staying-paths.ts";

// Each function returns the rest of a line that begins with the service and the path.

export function describeCopy({ use, kind }: HostPath, copy: Copy): string {
  if (kind === "missing") return "does not exist, so it is an empty directory";
  const form = copy.kind === "secrets" ? "secret" : "config";
  const writes =
    use.read_only === true ? "" : "; it is read-only, and writes fail unless you add :rw";
  return `travels with the deployment, as a ${form}${writes}`;
}

export function describeStorage(
  path: HostPath,
  storage: Storage,
  facts: { readonly host: string; readonly isNew: boolean; readonly obstacle: string | undefined },
): string {
  const { host, isNew, obstacle } = facts;
  if (storage.type === "bind") {
    const cause = obstacle === undefined ? "" : `${obstacle}, so it `;
    const source = storage.source === path.source ? "" : ` of ${storage.source}`;
    return `${cause}stays a bind mount${source} on ${host}, which ties the service to that node`;
  }
  const volume = `${storage.subpath === "" ? "" : "a part of "}volume ${storage.source} on ${host}`;
  if (!isNew)
    return `is ${volume}; local changes are not copied to it (see "Send a directory again" in docs/deploy/compose-paths.md)`;
  return `becomes ${volume}, which ${path.kind === "missing" ? "starts empty" : "is filled once from here; a directory with :ro would travel each time"}`;
}

/** Describes an absolute path that ties nothing. Returns undefined if that needs no remark. */
export function describeUntied(path: HostPath): string | undefined {
  if (path.source.endsWith("/docker.sock")) {
    return "is the engine of the task's node, which lists only that node's containers";
  }
  return isWritten(path) ? "is the path of that name on each task's node" : undefined;
}
