import { err, ok } from "../../../../base/result.ts";
import {
  choiceFlag,
  listFlag,
  switchFlag,
  textFlag,
  valueFlag,
} from "../../../../cli/flags/flag.ts";
import { parseSeconds } from "../../../../cli/notation/numbers.ts";
import { MAX_STOP_TIMEOUT_S } from "../../../../model/task/stopped.ts";

export const ACCEPTED = {
  heading: "Accepted for docker compose's command lines, and always in effect",
};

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
  ansi: choiceFlag("ansi", "With never, print no colours or redrawn lines", [
    "auto",
    "always",
    "never",
  ]),
  progress: choiceFlag("progress", "Style of progress output", ["auto", "tty", "plain", "quiet"]),
} as const;

export const STOP_TIMEOUT_FLAG = valueFlag(
  "timeout",
  "Kill the containers after this time (30 or 2m), instead of their stop_grace_period",
  (text) => {
    const count = parseSeconds(text);
    return count.ok && count.value > MAX_STOP_TIMEOUT_S
      ? err(`it must be at most ${MAX_STOP_TIMEOUT_S} seconds`)
      : count;
  },
  { short: "t", takes: "seconds" },
);

export const TAKE_LOCK_FLAG = switchFlag(
  "take-lock",
  "End another command on the project instead of waiting for it; only for admins",
);

export const ROLLOUT_FLAGS = {
  waitTimeout: valueFlag(
    "wait-timeout",
    "Stop waiting after this time (300 or 5m) and exit with 1 (default: wait while there is progress)",
    parseSeconds,
    { takes: "seconds", limitsWait: true },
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

/** Flags of `up` and `run`. */
export const IMAGE_FLAGS = {
  build: switchFlag("build", "Build without earlier --build-arg values, and despite a pull_policy"),
  noBuild: switchFlag(
    "no-build",
    "Deploy the images that were built last, or else the published ones",
  ),
  pull: choiceFlag("pull", "When to look up an image's tag again; overrides pull_policy", [
    "always",
    "missing",
  ]),
  withRegistryAuth: ROLLOUT_FLAGS.withRegistryAuth,
} as const;
