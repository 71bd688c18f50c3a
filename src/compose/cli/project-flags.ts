import { ok } from "../../base/result.ts";
import { listFlag, textFlag } from "../../cli/flags/flag.ts";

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
