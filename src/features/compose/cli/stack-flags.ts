import { ok } from "../../../base/result.ts";
import { refuse } from "../../../cli/command.ts";
import { listFlag } from "../../../cli/flags/flag.ts";

/** Flags of commands that read Compose files. */
export const STACK_FILE_FLAGS = {
  composeFile: listFlag(
    "compose-file",
    "Compose file, or - for stdin; later files override earlier ones (default compose.yaml)",
    ok<string>,
    { short: "c", takes: "file" },
  ),
  envFile: listFlag(
    "env-file",
    "Variables for ${…} in Compose files (default .env next to the first file)",
    ok<string>,
    { takes: "file" },
  ),
  profile: listFlag("profile", "Enable a profile (* for all)", ok<string>, { takes: "name" }),
} as const;

/** Rejects names that are not valid as a service name prefix. */
export function checkStackName(name: string): void {
  if (/^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/.test(name)) return;
  refuse(
    `invalid stack name: ${JSON.stringify(name)}: use letters, digits, dashes and underscores`,
  );
}
