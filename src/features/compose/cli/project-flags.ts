import { ok } from "../../../base/result.ts";
import { countFlag, listFlag, switchFlag, textFlag } from "../../../cli/flags/flag.ts";

/** Flags of commands that read a Compose project. */
export const PROJECT_FLAGS = {
  file: listFlag(
    "file",
    "Compose file, or - for stdin; later files override earlier ones (default compose.yaml and compose.override.yaml)",
    ok<string>,
    { short: "f", takes: "file" },
  ),
  projectName: textFlag(
    "project-name",
    "Name of the project and its stack (default: name in the file, then the directory's name)",
    { short: "p", takes: "name" },
  ),
  projectDirectory: textFlag(
    "project-directory",
    "Base of relative paths (default: the directory of the first file)",
    { takes: "directory" },
  ),
  envFile: listFlag(
    "env-file",
    "Variables for ${…} in Compose files (default .env in the project's directory)",
    ok<string>,
    { takes: "file" },
  ),
  profile: listFlag("profile", "Enable a profile (* for all)", ok<string>, { takes: "name" }),
} as const;

export const TAKE_LOCK_FLAG = switchFlag(
  "take-lock",
  "End another command on the project instead of waiting for it; only for admins",
);

export const ROLLOUT_FLAGS = {
  waitTimeout: countFlag(
    "wait-timeout",
    "Stop waiting after this many seconds and exit with 1 (default: wait while there is progress)",
    { takes: "seconds" },
  ),
  withRegistryAuth: switchFlag(
    "with-registry-auth",
    "Send the registry's credentials from docker's config.json to the nodes",
  ),
} as const;

const NS_PER_S = 1e9;

/** Returns `--wait-timeout` in nanoseconds. */
export function timeoutOf(flags: {
  readonly waitTimeout?: number | undefined;
}): number | undefined {
  return flags.waitTimeout ? flags.waitTimeout * NS_PER_S : undefined;
}
