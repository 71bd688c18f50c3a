import { refuse, type CommandContext } from "../command.ts";
import { EXIT, ExitError } from "../exit.ts";
import { escapeForTerminal, writeLines } from "../format/terminal-text.ts";

/** The whole error after the answer no. */
export const DECLINED = "Nothing was changed";

/** Asks a question whose default is no. Returns undefined without a terminal. */
export async function confirm(
  context: CommandContext,
  question: string,
): Promise<boolean | undefined> {
  if (!context.ask) return undefined;
  const answer = await context.ask(`${question} [y/N] `);
  if (context.interrupt.aborted) throw new ExitError("", EXIT.interrupted);
  return /^y(es)?$/i.test(answer.trim());
}

/** Without a terminal, only `--yes` counts as consent. */
export async function requireConsent(context: CommandContext, question: string): Promise<void> {
  const text = escapeForTerminal(context.stdout, question);
  const isConfirmed = await confirm(context, text);
  if (isConfirmed === undefined) refuse(`${text} To confirm, add --yes`);
  if (!isConfirmed) refuse(DECLINED);
}

/** Explains and asks, but only on a terminal: scripts that were written before the question continue. */
export async function askOnTerminal(
  context: CommandContext,
  lines: readonly string[],
  question: string,
): Promise<void> {
  if (!context.ask) return;
  writeLines(context.stderr, lines);
  await requireConsent(context, question);
}
