import type { Node } from "../../../model/generated/types.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import type { ComposeModel } from "../model.ts";

/** The source of a bind mount in a project, as the machine that runs the command sees it. */
export interface HostPath {
  readonly service: string;
  readonly use: VolumeUse;
  /** Absolute and normalized. */
  readonly source: string;
  /** Relative to the project's folder, for a path beside the Compose file. */
  readonly relative: string | undefined;
  /** A state file is empty or an SQLite database, so it exists to be written. */
  readonly kind: "file" | "stateFile" | "directory" | "special" | "missing";
  /** The path itself, then each directory above it. */
  readonly ancestry: readonly [Ancestor, ...Ancestor[]];
}

export interface Ancestor {
  /** Name in the cluster, for a volume, node label or config. Equal in all checkouts of a project. */
  readonly name: string;
  /** The way from this directory down to the path. */
  readonly subpath: string;
}

/** The location of a path's data in the cluster. */
export type Storage =
  | { readonly type: "bind"; readonly nodeId: string; readonly source: string }
  | {
      readonly type: "volume";
      /** Undefined if the volume is on several nodes and has no home. */
      readonly nodeId: string | undefined;
      readonly source: string;
      readonly subpath: string;
    };

/** The parts of the cluster's state that decide where paths go. */
export interface PathCluster {
  readonly nodes: readonly Node[];
  /** The node whose daemon the command talks to. */
  readonly connectedId: string;
  /** True if the command runs on that node, and therefore sees its files. */
  readonly isOnNode: boolean;
  /** The node of each volume, by name. */
  readonly volumes: ReadonlyMap<string, string | undefined>;
  /** True if the scheduler keeps tasks with their volumes. */
  readonly hasHomes: boolean;
}

/** Returns the path that a bind mount names, or the `device` of a local volume with `o: bind`. */
export function hostSourceOf(use: VolumeUse, { volumes }: ComposeModel): string | undefined {
  const { type, source = "", subpath } = use;
  if (type === "bind") return source;
  const { driver = "local", driver_opts: options } = volumes.get(source) ?? {};
  const isBind = driver === "local" && /(?:^|,)r?bind(?:,|$)/.test(options?.get("o") ?? "");
  return type === "volume" && subpath === undefined && isBind ? options?.get("device") : undefined;
}

/** True if `path` is `directory` or lies below it. */
export function isInside(path: string, directory: string): boolean {
  return path === directory || path.startsWith(directory.replace(/\/?$/, "/"));
}

/** True if the path lies below another one, whose service may be about to create it. */
export function isNested({ source }: HostPath, others: Iterable<HostPath>): boolean {
  return [...others].some((other) => other.source !== source && isInside(source, other.source));
}

export function storageBelow(storage: Storage, subpath: string): Storage {
  if (subpath === "") return storage;
  if (storage.type === "bind") return { ...storage, source: `${storage.source}/${subpath}` };
  return { ...storage, subpath: [storage.subpath, subpath].filter(Boolean).join("/") };
}
