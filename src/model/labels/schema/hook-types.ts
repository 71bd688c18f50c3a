import { tryParseJson } from "../../../base/json.ts";
import { isRecord } from "../../../base/object/is-record.ts";
import { err, ok } from "../../../base/result.ts";
import type { ValueType } from "./value-types.ts";

/** A command that a node runs in a task's container. The names are Compose's. */
export interface Hook {
  readonly command: readonly string[];
  readonly user?: string;
  readonly working_dir?: string;
  readonly privileged?: boolean;
}

const MAX_HOOKS = 16;
const MAX_LENGTH = 32_768;
const SYNTAX =
  'expected a JSON list such as [{"command":["sync"]}], with optional user, working_dir and privileged';

export function isExecText(value: unknown): value is string {
  return typeof value === "string" && !value.includes("\0");
}

/** An unknown key is refused: a later release could give it a meaning that no rule has checked. */
function isHook(value: unknown): value is Hook {
  if (!isRecord(value)) return false;
  const { command, user = "", working_dir: directory = "", privileged = false, ...rest } = value;
  return (
    Array.isArray(command) &&
    command.length > 0 &&
    [...(command as unknown[]), user, directory].every(isExecText) &&
    typeof privileged === "boolean" &&
    Object.keys(rest).length === 0
  );
}

/** Its errors do not begin with "it", so they never quote a command. */
export const HOOKS: ValueType<readonly Hook[]> = {
  name: "JSON",
  parse: (text) => {
    if (text.length > MAX_LENGTH)
      return err(`the hooks have more than ${MAX_LENGTH} characters: move them into a script`);
    const hooks = tryParseJson(text);
    if (!Array.isArray(hooks) || !hooks.every(isHook)) return err(SYNTAX);
    return hooks.length > MAX_HOOKS
      ? err(`there are more than ${MAX_HOOKS} hooks: join them in a script`)
      : ok(hooks);
  },
  format: (hooks) => hooks.map(({ command }) => command.join(" ")).join("; "),
};
