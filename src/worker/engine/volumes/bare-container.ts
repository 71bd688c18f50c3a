// Containers that only mount volumes. They run the host's `sh` in an empty image, so no registry is needed.

import { existsSync } from "node:fs";
import { OperationalError, ignoreNotFound } from "../../../base/errors.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";

const PROGRAM_DIRECTORIES = ["/bin", "/lib", "/lib64", "/usr"];

/** Returns the image's ID. Without `repo`, it has no name. */
export async function importEmptyImage(
  http: DockerHttp,
  repo: string,
  signal: AbortSignal,
): Promise<string> {
  const path = pathOf("/images/create", { fromSrc: "-", repo });
  let id = "";
  for await (const line of await http.stream({ method: "POST", path }, signal)) {
    const error = line.at("error").text();
    if (error !== "") throw new OperationalError("failedPrecondition", error);
    id = line.at("status").text();
  }
  return id;
}

/** Returns the settings that mount each volume read-only at /volumes/NAME. */
export function bareHostConfig(names: readonly string[]): Readonly<Record<string, unknown>> {
  const programs = PROGRAM_DIRECTORIES.filter((path) => existsSync(path));
  return {
    Binds: [
      ...programs.map((path) => `${path}:${path}:ro`),
      ...names.map((name) => `${name}:/volumes/${name}:ro,nocopy`),
    ],
    NetworkMode: "none",
    CapDrop: ["ALL"],
    SecurityOpt: ["no-new-privileges"],
    LogConfig: { Type: "none" },
  };
}

export function bareConfig(script: string): Readonly<Record<string, unknown>> {
  return { Cmd: ["sh", "-c", script], User: "65534:65534", StopSignal: "SIGKILL" };
}

/** PID 1 ignores a signal without a handler. With live-restore, systemd would wait 90 s for it. */
export function idleScript(seconds: number): string {
  return `trap exit TERM; sleep ${seconds} & wait`;
}

export async function removeBareContainer(
  http: DockerHttp,
  id: string,
  signal: AbortSignal,
): Promise<void> {
  const path = `/containers/${id}?force=true`;
  await http.change({ method: "DELETE", path }, signal).catch(ignoreNotFound);
}
