import type { Node } from "../../../../model/generated/types.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import type { ComposeModel } from "../model.ts";
import type { ProjectModel } from "../project/project-service.ts";
import type { Report } from "../report.ts";

/** The source of a bind mount in a project, as the machine that runs the command sees it. */
export interface HostPath {
  readonly service: string;
  readonly use: VolumeUse;
  /** Absolute and normalized. */
  readonly source: string;
  /** Relative to the project's folder, for a path beside the Compose file. */
  readonly relative: string | undefined;
  /** A state file, such as an empty one or an SQLite database, exists to be written. */
  readonly kind: "file" | "stateFile" | "directory" | "special" | "missing";
  /** False if it is missing, or a directory with only placeholders such as `.gitkeep`. */
  readonly hasFiles: boolean;
  /** True if its name, mode or owner suggests that a program changes it between deployments. */
  readonly looksLive: boolean;
  /** True if it is the link that a conversion to a volume has left. */
  readonly isMoved?: boolean;
  /** The path itself, then each directory above it. */
  readonly ancestry: readonly [Ancestor, ...Ancestor[]];
}

export interface Ancestor {
  /** Name in the cluster, for a volume, node label or config. Equal in all checkouts of a project. */
  readonly name: string;
  /** The way from this directory down to the path. */
  readonly subpath: string;
}

/** The location of a path's data: a volume or a node's directory, and the way down from there. */
export interface Storage extends Ancestor {
  /** Undefined for a volume. */
  readonly directory: string | undefined;
  /** Undefined if the data is on several nodes and has no home. */
  readonly nodeId: string | undefined;
}

/** The traces of a path in the cluster. */
export interface PathHistory {
  readonly storage: Storage | undefined;
  /** True if the path itself has a home, which it keeps if it becomes read-only. */
  readonly hasHome: boolean;
  /** How the deployed service gets the path. `own` is each node's own path of that name. */
  readonly deployedAs: "copy" | "emptyCopy" | "home" | "own" | undefined;
  /** True if a container on this host that the files do not define can write there. */
  readonly hasOtherWriter: boolean;
}

export interface ProjectMount extends HostPath, PathHistory {}

/** A volume or directory that exists. */
export interface ClusterData {
  /** Its home, or without one the nodes that have a copy. */
  readonly nodeIds: readonly string[];
  readonly directory: string | undefined;
  readonly isMounted: boolean;
  /** Identity of the directory when its home last saw it. */
  readonly identity?: string;
  readonly hasHome?: boolean;
  /** True for a converted volume that exists only as a surviving copy. */
  readonly isSurvivor?: boolean;
  /** The volume that has the data of this directory. */
  readonly convertedTo?: string | undefined;
  /** Nodes with an outdated copy. */
  readonly supersededIds?: readonly string[];
}

/** The parts of the cluster's state that decide where paths go. */
export interface PathCluster {
  readonly nodes: readonly Node[];
  /** The node that the user has addressed, never a manager that stands in for it. "" if unknown. */
  readonly ownId: string;
  /** True if the command runs on that node, and therefore sees its files. */
  readonly isOnNode: boolean;
  readonly data: ReadonlyMap<string, ClusterData>;
  /** True if the scheduler keeps tasks with their volumes by default. */
  readonly hasHomes: boolean;
  /** False with managers that can keep services with shared data only through a constraint. */
  readonly hasGroups: boolean;
}

export interface PathInput {
  readonly project: string;
  readonly model: ProjectModel;
  readonly cluster: PathCluster;
  /** The node of the first deployment, and the project's folder there, or "". */
  readonly host: { readonly nodeId: string; readonly folder: string };
}

/** Returns the path that a bind mount names, or the `device` of a local volume with `o: bind`. */
export function hostSourceOf(use: VolumeUse, { volumes }: ComposeModel): string | undefined {
  const { type, source = "", subpath } = use;
  if (type === "bind") return source;
  const { driver = "local", driver_opts: options } = volumes.get(source) ?? {};
  const isBind = driver === "local" && /(?:^|,)r?bind(?:,|$)/.test(options?.get("o") ?? "");
  return type === "volume" && subpath === undefined && isBind ? options?.get("device") : undefined;
}

/** Most files without `:ro` are only read, so a file counts only if there is a sign of writes. */
export function isWritten({ use, kind }: HostPath): boolean {
  return kind === "file" ? use.read_only === false : use.read_only !== true;
}

export function storageBelow(storage: Storage, subpath: string): Storage {
  return { ...storage, subpath: joined(storage.subpath, subpath) };
}

/** Returns the path on the node, or the volume's name with the subpath. */
export function locationOf({ name, directory = name, subpath }: Storage): string {
  return joined(directory, subpath);
}

/** Returns this machine's counterpart of the storage's top directory. */
export function localRootOf({ source }: HostPath, { subpath }: Ancestor): string {
  return subpath === "" ? source : source.slice(0, -subpath.length - 1);
}

export function reportPath(report: Report, { service, use }: HostPath, message: string): void {
  report.error(use.at, `services.${service}.volumes`, `${use.source ?? ""} ${message}`);
}

function joined(...parts: readonly string[]): string {
  return parts.filter(Boolean).join("/");
}
