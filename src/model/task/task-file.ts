import type { ContainerSpec } from "../generated/types.ts";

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
