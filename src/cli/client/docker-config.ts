import { join } from "node:path";
import type { CliEnvironment } from "../cli-environment.ts";

/** The folder with docker's config.json and certificates. An empty DOCKER_CONFIG is none. */
export function configFolder(env: CliEnvironment["env"]): string {
  const { DOCKER_CONFIG: folder = "", HOME: home = "" } = env;
  return folder === "" ? join(home, ".docker") : folder;
}
