import { type CommandContext, refuse } from "../../../../cli/command.ts";
import type { Question } from "../../core/up/effects.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import { escapeForTerminal, writeLines } from "../../../../cli/format/terminal-text.ts";

/** Asks in order, and returns the questions that were declined without ending the command. */
export async function ask(
  context: CommandContext,
  questions: readonly Question[],
): Promise<ReadonlySet<Question>> {
  const declined = new Set<Question>();
  for (const question of questions) {
    const { lines = [], text, refusal, next } = question;
    writeLines(context.stderr, lines);
    if (await confirm(context, escapeForTerminal(context.stderr, text))) continue;
    if (refusal !== undefined) refuse(refusal);
    declined.add(question);
    if (next) await ask(context, [next]);
  }
  return declined;
}
