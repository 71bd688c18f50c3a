import { join } from "node:path";
import type { CliEnvironment } from "../cli-environment.ts";

/** Returns Docker's config directory. An empty DOCKER_CONFIG counts as unset. */
export function configFolder(env: CliEnvironment["env"]): string {
  const { DOCKER_CONFIG: folder = "", HOME: home = "" } = env;
  return folder === "" ? join(home, ".docker") : folder;
}
