import type { CliEnvironment } from "../cli/cli-environment.ts";
import { connect, followHost } from "../cli/client/connect.ts";
import type { CommandContext, CommandDefinition } from "../cli/command.ts";
import { spellingsOf } from "../cli/flags/flag.ts";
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
    const { flagAdvice } = await import("./advice/flag-advice.ts");
    const { message, exitCode } = prepared.error;
    const problem =
      unsupportedFlag(path, line) ??
      message(path) + flagAdvice(path, line, definition.flags.flatMap(spellingsOf));
    throw new ExitError(`${problem}\n\n${usageHint(path, definition)}`, exitCode);
  }
  if (prepared.value === undefined) {
    const { commandHelp } = await import("./command-tree.ts");
    cli.stdout.write(commandHelp(path, definition, cli.stdout));
    return;
  }
  const { isForOneHost = false } = definition;
  const client = await connect(options, cli, { isForOneHost });
  let serviceNames: readonly string[] = [];
  const context: CommandContext = {
    ...cli,
    program: PROGRAM,
    client,
    waitFlag: definition.flags.find(({ limitsWait }) => limitsWait)?.name,
    fullNames: async (rule, operands) => {
      const names = await (
        await import("./short-names/full-names.ts")
      ).fullNames(context, rule, operands);
      if (rule.of === "service") serviceNames = rule.in === "all" ? names : names.slice(0, 1);
      return names;
    },
  };
  try {
    await prepared.value(context);
    // A restore onto other hosts does not use the context's, which is lost.
    if (isForOneHost && client.wasUsed) await followHost(options, cli, client);
  } catch (cause) {
    const {
      withSetupAdvice,
      withServiceCommand,
      withUpgradeAdvice,
      withSimilarService,
      withNextCommand,
    } = await import("./advice/next-command.ts");
    const explained = withUpgradeAdvice(await withServiceCommand(cause, path));
    const error = withSetupAdvice(explained, client.host, cli);
    if (!cli.stderr.isTerminal) throw error; // Scripts get one line per failure.
    const advised = await withSimilarService(error, client, serviceNames);
    throw withNextCommand(advised, path, client.host, definition.shortNames?.of);
  } finally {
    client.close();
  }
}
