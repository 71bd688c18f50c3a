import type { CliEnvironment } from "../cli/cli-environment.ts";
import { connect, followHost } from "../cli/client/connect.ts";
import type { CommandContext, CommandDefinition } from "../cli/command.ts";
import { spellingsOf } from "../cli/flags/flag.ts";
import type { GlobalOptions } from "./command-tree.ts";
import { EXIT, ExitError } from "../cli/exit.ts";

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
    const { flagAdvice, operandAdvice } = await import("./advice/flag-advice.ts");
    const { message, exitCode } = prepared.error;
    const advice =
      exitCode === EXIT.usage
        ? flagAdvice(path, line, definition.flags.flatMap(spellingsOf))
        : operandAdvice(path);
    const problem = unsupportedFlag(path, line) ?? message(path) + advice;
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
  let volumeNames: readonly string[] = [];
  const context: CommandContext = {
    ...cli,
    program: PROGRAM,
    client,
    waitFlag: definition.flags.find(({ limitsWait }) => limitsWait)?.name,
    fullNames: async (rule, operands) => {
      const names = await (
        await import("./short-names/full-names.ts")
      ).fullNames(context, rule, operands);
      const selected = rule.in === "all" ? names : names.slice(0, 1);
      if (rule.of === "service") serviceNames = selected;
      if (rule.of === "volume" && rule.deletes !== true) volumeNames = selected;
      return names;
    },
  };
  try {
    await prepared.value(context);
    // A restore onto other hosts does not use the context's, which is lost.
    if (isForOneHost && client.wasUsed) await followHost(options, cli, client);
  } catch (cause) {
    const advice = await import("./advice/next-command.ts");
    const explained = advice.withUpgradeAdvice(await advice.withServiceCommand(cause, path));
    const error = advice.withSetupAdvice(explained, client.host, cli);
    if (!cli.stderr.isTerminal) throw error; // Scripts get one line per failure.
    const named = await advice.withServiceVolumes(error, client, volumeNames);
    const advised = await advice.withSimilarService(named, client, serviceNames);
    throw advice.withNextCommand(advised, path, client.host, definition.shortNames?.of);
  } finally {
    client.close();
  }
}
