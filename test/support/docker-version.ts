import { spawnSync } from "node:child_process";

/** Tests use flags and output formats that Debian 12's docker CLI lacks. */
export const MIN_DOCKER_CLI = 26;

/** True if the `docker` on the search path is recent enough. It contacts no engine. */
export function hasRecentDocker(env: NodeJS.ProcessEnv = process.env): boolean {
  const { stdout, error } = spawnSync("docker", ["--version"], { env, encoding: "utf8" });
  return error === undefined && Number(/^Docker version (\d+)/.exec(stdout)?.[1]) >= MIN_DOCKER_CLI;
}
