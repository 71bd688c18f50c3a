// Only volumes can be in a pool. So `skein up` converts a directory or file of a host into a volume,
// and back when it no longer needs a pool. The path is that volume's origin.

import type { Mount, TaskSpec } from "../generated/types.ts";
import type { Directory } from "../labels/schema/volume-types.ts";
import { LABELS } from "../labels/table.ts";
import { isNamedVolume } from "./mount-kind.ts";

/** Name of a bind-mounted file in its archive, and in its volume. */
export const SINGLE_FILE = "skein-single-file";

/** Starts the target of the link that an origin becomes. Nothing can create it, so every mount of the origin fails. */
export const MOVED_LINK = "/proc/skein/moved-to-volume/";

/** Stored specs and volumes have these names, so the rule must never change. */
export function convertedName(directory: string, isFile: boolean): string {
  return `${directory}.${isFile ? "file" : "dir"}`;
}

export function convertedNames(directory: string): readonly string[] {
  return [convertedName(directory, false), convertedName(directory, true)];
}

/** Returns undefined for a volume that no conversion has made. */
export function directoryNameOf(volume: string): string | undefined {
  return /^(.+-[0-9a-f]{8})\.(?:dir|file)$/.exec(volume)?.[1];
}

export function holdsSingleFile(volume: string): boolean {
  return volume.endsWith(".file") && directoryNameOf(volume) !== undefined;
}

export function isConvertedPart(mount: Mount): boolean {
  const isPart = (mount.volumeOptions?.subpath ?? "") !== "";
  return isPart && isNamedVolume(mount) && directoryNameOf(mount.source) !== undefined;
}

/** Returns the converted volumes of a spec, with their paths. */
export function originsOf({ container }: TaskSpec): readonly Directory[] {
  return LABELS.origins.read(container?.labels) ?? [];
}

/** True for the names that `up` gives a project's directories, and the volumes that stand for them. */
export function isPathName(project: string, name: string): boolean {
  return name.startsWith(`${project.slice(0, 20)}_`) && /-[0-9a-f]{8}(?:\.dir|\.file)?$/.test(name);
}
