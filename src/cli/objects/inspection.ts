import { orRefuse, refuse, type CommandContext } from "../command.ts";
import { gather } from "../exit.ts";
import { switchFlag, textFlag } from "../flags/flag.ts";
import { renderInspection } from "../format/inspect.ts";
import { escapeForTerminal } from "../format/terminal-text.ts";

export const INSPECT_FLAGS = {
  format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }),
  pretty: switchFlag("pretty", "Print in a human-readable format"),
} as const;

/** Returns the body of an `inspect` command. It prints the objects that exist before it fails. */
export function inspection<T>(
  find: (client: CommandContext["client"], name: string) => Promise<T>,
  describe?: (found: readonly T[], context: CommandContext) => string | Promise<string>,
) {
  return async (
    context: CommandContext,
    { format, pretty = false }: { readonly format?: string; readonly pretty?: boolean },
    names: readonly string[],
  ): Promise<void> => {
    const { client, stdout } = context;
    if (pretty && format !== undefined)
      refuse(
        "--format is incompatible with human friendly format: use one of --format and --pretty",
      );
    const { found, failure } = await gather(names, (name) => find(client, name));
    stdout.write(
      pretty && describe
        ? await describe(escapeForTerminal(stdout, found), context)
        : orRefuse(renderInspection(found, format, stdout)),
    );
    if (failure) throw failure;
  };
}
