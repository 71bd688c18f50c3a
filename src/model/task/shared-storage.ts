import { Mount_Type, type Mount, type TaskSpec } from "../generated/types.ts";

/** True if the task has a writable volume or bind mount, so that moving it may leave data behind. */
export function writesStorage(spec: TaskSpec | undefined): boolean {
  return spec?.container?.mounts.some(isWritable) ?? false;
}

/**
 * Names the volumes and host paths that the task writes and that another task of its node could
 * write too. Anonymous volumes and sockets are left out.
 */
export function sharedStorageOf(spec: TaskSpec | undefined): readonly string[] {
  return (spec?.container?.mounts ?? [])
    .filter((mount) => isWritable(mount) && mount.source !== "" && !isSocket(mount))
    .map(({ type, source }) =>
      type === Mount_Type.BIND ? `path ${withoutExtraSlashes(source)}` : `volume ${source}`,
    );
}

/** Returns the directories above a path from `sharedStorageOf`, except the root. None for a volume. */
export function parentPathsOf(storage: string): readonly string[] {
  const names = storage.startsWith("path /") ? storage.split("/") : [];
  return names.slice(2).map((_, index) => names.slice(0, index + 2).join("/"));
}

function isWritable({ type, readonly }: Mount): boolean {
  return !readonly && type !== Mount_Type.TMPFS && type !== Mount_Type.NPIPE;
}

function isSocket({ type, source }: Mount): boolean {
  return type === Mount_Type.BIND && source.endsWith(".sock");
}

function withoutExtraSlashes(path: string): string {
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  return `/${names.join("/")}`;
}
