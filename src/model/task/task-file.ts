import type { ContainerSpec } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";

/** Location and permissions of a secret or config file in a container. */
export interface FileMount {
  readonly kind: "secret" | "config";
  readonly objectId: string;
  /** Used in error messages. */
  readonly objectName: string;
  /** File name from the spec, relative or absolute. */
  readonly name: string;
  /** The absolute path in the container. */
  readonly target: string;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

export interface TaskFile extends FileMount {
  readonly data: Uint8Array;
}

/** Base directory for relative secret names; configs use `/`. Source: moby container package. */
const SECRETS_DIRECTORY = "/run/secrets";

/** Lists a container's secret and config files. Skips references without a file target. */
export function fileMounts({ secrets, configs }: ContainerSpec): readonly FileMount[] {
  return [
    ...secrets.flatMap(({ secretId, secretName, file }): FileMount[] =>
      file === undefined
        ? []
        : [
            {
              kind: "secret",
              objectId: secretId,
              objectName: secretName,
              name: file.name,
              target: absolute(SECRETS_DIRECTORY, file.name),
              uid: parseOwnerId(file.uid),
              gid: parseOwnerId(file.gid),
              mode: file.mode,
            },
          ],
    ),
    ...configs.flatMap(({ configId, configName, file }): FileMount[] =>
      file === undefined
        ? []
        : [
            {
              kind: "config",
              objectId: configId,
              objectName: configName,
              name: file.name,
              target: absolute("", file.name),
              uid: parseOwnerId(file.uid),
              gid: parseOwnerId(file.gid),
              mode: file.mode,
            },
          ],
    ),
  ];
}

function absolute(directory: string, name: string): string {
  return name.startsWith("/") ? name : `${directory}/${name}`;
}

/** Returns 0 (root) for an empty id and NaN for a non-numeric one. */
function parseOwnerId(text: string): number {
  return text === "" ? 0 : /^\d+$/.test(text) ? Number(text) : Number.NaN;
}

/**
 * An entry of an archive, which carries a directory, or a file that does not fit one config. An
 * archive is a gzipped JSON list in which each directory precedes its entries. It has no times, so
 * equal content gives equal archives.
 */
export interface ArchiveEntry {
  /** Relative to the first entry, whose path is empty. */
  readonly path: string;
  readonly type: "file" | "directory" | "link";
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** A file's data in base64, or a link's target. */
  readonly content: string;
}

/** The managers keep each archive in memory, and each task has its files on a tmpfs. */
export const ARCHIVE_LIMITS = { entries: 5000, bytes: 16 << 20, compressedBytes: 4 << 20 };

export function chunkTarget(target: string, index: number): string {
  return `${target}#${index + 1}`;
}

/** A path in a container. The indexes refer to the result of `fileMounts`. */
export interface MountedPath {
  readonly target: string;
  readonly index: number;
  /** Indexes of an archive's chunks, in order. Undefined for a plain file. */
  readonly chunks?: readonly number[];
}

/** Lists the paths that a container's secrets and configs provide. */
export function mountedPaths(spec: ContainerSpec): readonly MountedPath[] {
  const targets = fileMounts(spec).map(({ target }) => target);
  const hasArchives = LABELS.archives.read(spec.labels);
  return targets.flatMap((name, index): MountedPath[] => {
    const [, target, number] = /^([^]+)#(\d+)$/.exec(name) ?? [];
    if (!hasArchives || target === undefined) return [{ target: name, index }];
    if (number !== "1") return [];
    const chunks: number[] = [];
    for (let at = index; at >= 0; at = targets.indexOf(chunkTarget(target, chunks.length))) {
      chunks.push(at);
    }
    return [{ target, index, chunks }];
  });
}
