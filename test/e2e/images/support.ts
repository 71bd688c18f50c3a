import { chmod, mkdir, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { dockerPlugin } from "../rig/conda.ts";
import { IMAGE } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { attempt, environment, type Outcome } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";

export const QUICK = ["--restart-delay", "100ms", "--stop-signal", "SIGKILL"];

/** Writes files below the host's directory, and returns their folder. */
export async function writeFolder(
  host: Host,
  name: string,
  files: Readonly<Record<string, string | Uint8Array>>,
): Promise<string> {
  const folder = join(host.directory, name);
  for (const [path, contents] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), contents);
  }
  return folder;
}

/** Gives the host's `docker` CLI the builder. */
export async function installBuildx(host: Host): Promise<void> {
  const folder = join(host.directory, "docker-config", "cli-plugins");
  await mkdir(folder, { recursive: true });
  await symlink(await dockerPlugin("docker-buildx"), join(folder, "docker-buildx"));
}

/** Builds an image that sleeps, with a layer for each file. Needs `installBuildx`. */
export async function buildImage(
  host: Host,
  tag: string,
  files: Readonly<Record<string, string | Uint8Array>>,
): Promise<void> {
  const copies = Object.keys(files).map((name) => `COPY ${name} /`);
  const Dockerfile = [`FROM ${IMAGE}`, ...copies, 'CMD ["sleep", "10000"]'].join("\n");
  const folder = await writeFolder(host, "image", { ...files, Dockerfile });
  await host.docker("buildx", "build", "--quiet", "--provenance=false", "--tag", tag, folder);
}

/** Runs `skein` in a folder of `host`, with that host's Docker configuration. */
export async function skeinIn(
  { host, socket, installation }: Daemon,
  folder: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  const command = await host.inside([...installation.skein, ...args], { cwd: folder });
  const DOCKER_CONFIG = join(host.directory, "docker-config");
  return attempt(command, { env: { SKEIN_HOST: `unix://${socket}`, DOCKER_CONFIG, ...env } });
}

/**
 * Returns the environment in which `skein` reaches a daemon at `ssh://`. The `ssh` on its path runs
 * the remote command on this machine, where all sockets of the rig are visible.
 */
export async function overSsh({ host, socket }: Daemon): Promise<Readonly<Record<string, string>>> {
  const folder = await writeFolder(host, "bin", {
    ssh: '#!/bin/sh\nfor command; do :; done\nexec sh -c "$command"\n',
  });
  await chmod(join(folder, "ssh"), 0o755);
  return { SKEIN_HOST: `ssh://${host.name}${socket}`, PATH: `${folder}:${environment()["PATH"]}` };
}

export async function useContainerdStore(host: Host): Promise<void> {
  const settings = { "daemon.json": '{ "features": { "containerd-snapshotter": true } }' };
  const file = join(await writeFolder(host, "settings", settings), "daemon.json");
  await host.stopEngine();
  await host.startEngine([], ["--config-file", file]);
}
