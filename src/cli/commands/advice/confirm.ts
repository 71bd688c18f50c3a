import type { CommandContext } from "../../command.ts";
import { EXIT, ExitError } from "../../exit.ts";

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
