import { isRecord } from "../../../base/object/is-record.ts";
import { deny } from "./scope.ts";

const FIELDS = [
  ...["Cmd", "Env", "User", "WorkingDir", "Tty", "ConsoleSize", "Detach", "DetachKeys"],
  ...["AttachStdin", "AttachStdout", "AttachStderr"],
];

/**
 * Returns the settings to send to the engine in place of the client's bytes. An engine ignores the
 * case of keys, and could read a repeated key differently.
 */
export function confinedExec(settings: unknown): object {
  const entries = Object.entries(isRecord(settings) ? settings : {});
  for (const [key, value] of entries) {
    // docker-py repeats the container of the path.
    if (FIELDS.includes(key) || key === "Container" || value === false || value === null) continue;
    deny(key, "a deployer cannot set this field of an exec");
  }
  return Object.fromEntries(entries.filter(([key]) => FIELDS.includes(key)));
}
