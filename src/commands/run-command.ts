import type { CliEnvironment } from "../cli/cli-environment.ts";
import { connect, followHost } from "../cli/client/connect.ts";
import type { CommandDefinition } from "../cli/command.ts";
import type { GlobalOptions } from "./command-tree.ts";
import { ExitError } from "../cli/exit.ts";

export const PROGRAM = "skein";

export async function runCommand(
  path: string,
  definition: CommandDefinition,
  line: readonly string[],
  { cli, options }: { readonly cli: CliEnvironment; readonly options: GlobalOptions },
): Promise<void> {
  const prepared = definition.prepare(line);
  if (!prepared.ok) {
    const { usageHint } = await import("./command-tree.ts");
    const { unsupportedFlag } = await import("./advice/compose-equivalents.ts");
    const { message, exitCode } = prepared.error;
    const problem = unsupportedFlag(path, line) ?? message(path);
    throw new ExitError(`${problem}\n\n${usageHint(path, definition)}`, exitCode);
  }
  if (prepared.value === undefined) {
    const { commandHelp } = await import("./command-tree.ts");
    cli.stdout.write(commandHelp(path, definition, cli.stdout));
    return;
  }
  const { isForOneHost = false } = definition;
  const client = await connect(options, cli, { isForOneHost });
  try {
    await prepared.value({ ...cli, program: PROGRAM, client });
    if (isForOneHost) await followHost(options, cli, client);
  } catch (error) {
    if (!cli.stderr.isTerminal) throw error; // Scripts get one line per failure.
    const { withNextCommand } = await import("./advice/next-command.ts");
    throw withNextCommand(error, path, client.host);
  } finally {
    client.close();
  }
}
