import { Mount_Type, type TaskSpec } from "../generated/types.ts";
import { mountsWith } from "./mount-policies.ts";

/** True if the task writes data, which a move may leave behind. */
export function writesStorage(spec: TaskSpec | undefined): boolean {
  return mountsWith("data", spec).length > 0;
}

/**
 * Names the volumes and host paths that the task writes and that another task of its node could
 * write too. Anonymous volumes are left out.
 */
export function sharedStorageOf(spec: TaskSpec | undefined): readonly string[] {
  return mountsWith("oneWriter", spec)
    .filter(({ source }) => source !== "")
    .map(({ type, source }) =>
      type === Mount_Type.BIND ? `path ${withoutExtraSlashes(source)}` : `volume ${source}`,
    );
}

/**
 * Returns the index keys of a writer of `storage`, a name from `sharedStorageOf`. A bind mount also
 * writes a part of each directory above it.
 */
export function writtenKeysOf(storage: string): readonly string[] {
  return [storage, ...parentPathsOf(storage).map(partKeyOf)];
}

/** Returns the keys of all writers of the same volume, or the same, a contained or a containing path. */
export function conflictingKeysOf(storage: string): readonly string[] {
  return [storage, partKeyOf(storage), ...parentPathsOf(storage)];
}

/** Returns the first storage of `other` that conflicts with storage of `spec`. */
export function findStorageConflict(
  spec: TaskSpec | undefined,
  other: TaskSpec | undefined,
): string | undefined {
  const keys = new Set(sharedStorageOf(spec).flatMap(conflictingKeysOf));
  return sharedStorageOf(other).find((storage) =>
    writtenKeysOf(storage).some((key) => keys.has(key)),
  );
}

/** Returns the directories above a path, except the root. None for a volume. */
function parentPathsOf(storage: string): readonly string[] {
  const names = storage.startsWith("path /") ? storage.split("/") : [];
  return names.slice(2).map((_, index) => names.slice(0, index + 2).join("/"));
}

function partKeyOf(storage: string): string {
  return `part of ${storage}`;
}

export function withoutExtraSlashes(path: string): string {
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  return `/${names.join("/")}`;
}
