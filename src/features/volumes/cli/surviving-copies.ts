import { listNames } from "../../../base/text.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";
import type { SurvivingCopy } from "../../../model/generated/types.ts";
import { survivorText } from "../../../model/status/survivor-text.ts";
import { volumePath } from "./volume-client.ts";

export function copySentence({ clock }: CommandContext, copy: SurvivingCopy): string {
  return `${survivorText(copy)}, ${humanDuration(clock.wallMs() - copy.copiedMs).toLowerCase()} ago.`;
}

/** Returns false without a terminal, or if the user declines. */
export async function askForCopy(context: CommandContext, copy: SurvivingCopy): Promise<boolean> {
  const question = escapeForTerminal(context.stdout, `${copySentence(context, copy)} Use it?`);
  return (await confirm(context, question)) === true;
}

export async function useCopy(
  { client, stdout }: CommandContext,
  name: string,
  copy: SurvivingCopy,
): Promise<void> {
  await client.post(`${volumePath(name)}/failover`, undefined, { query: { copy: copy.poolId } });
  stdout.write(
    `${escapeForTerminal(stdout, `${copy.hostname} is now the home of ${listNames(copy.volumes)}.`)}\n`,
  );
}
