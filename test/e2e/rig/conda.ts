import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE, cached } from "./cache.ts";
import { trixieProgram } from "./newer-engine.ts";
import { onPath } from "./prerequisites.ts";
import { run } from "./shell.ts";

/** Pinned, because tests compare Skein with these programs. */
const VERSIONS = {
  "docker-compose": "5.5.1",
  "docker-buildx": "0.34.1",
  actionlint: "1.7.12",
  caddy: "2.11.2",
  traefik: "3.7.1",
  ntfy: "2.17.0",
  restic: "0.18.1",
  rclone: "1.73.3",
} as const;

export type DockerPlugin = `docker-${string}` & keyof typeof VERSIONS;

/**
 * Returns the path of a plugin of the Docker CLI, which also runs as a program. It comes from
 * conda-forge and is cached. A machine without micromamba gets the older build of Debian 13.
 */
export async function dockerPlugin(name: DockerPlugin): Promise<string> {
  return (
    (await condaProgram(name)) ?? trixieProgram(name, `usr/libexec/docker/cli-plugins/${name}`)
  );
}

/** Returns the path of a cached program from conda-forge, or undefined without micromamba. */
export async function condaProgram(name: keyof typeof VERSIONS): Promise<string | undefined> {
  const entry = `conda-${name}-${VERSIONS[name]}`;
  if (!existsSync(join(CACHE, entry)) && !(await onPath("micromamba"))) return undefined;
  const prefix = await cached(entry, (cwd) => createPrefix(cwd, [`${name}=${VERSIONS[name]}`]));
  return join(prefix, "bin", name);
}

/** Installs packages into the folder `prefix` of `cwd`, and returns its path. */
export async function createPrefix(cwd: string, args: readonly string[]): Promise<string> {
  if (!(await onPath("micromamba")))
    throw new Error(`Cannot get ${args.at(-1)} from conda-forge: install micromamba`);
  const options = ["--yes", "--quiet", "--override-channels", "--channel", "conda-forge"];
  const prefix = join(cwd, "prefix");
  await run(["micromamba", "create", ...options, "--prefix", prefix, ...args], {
    timeoutMs: 600_000,
  });
  return prefix;
}
