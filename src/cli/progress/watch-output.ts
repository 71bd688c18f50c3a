import { messageOf } from "../../base/errors.ts";
import type { CliEnvironment, TextOutput } from "../cli-environment.ts";
import { EXIT, ExitError, exitCodeOf } from "../exit.ts";

const POLL_MS = 1000;
const CLEAR_SCREEN = "\u001B[H\u001B[J";

type Print = (stdout: TextOutput) => Promise<void>;

/**
 * Runs `print` until Ctrl-C and shows its output when it changes. Only a failure of the first run
 * ends the command, so that a watch survives leader elections and daemon restarts.
 */
export async function watchOutput(
  { stdout, stderr, clock, interrupt }: CliEnvironment,
  separator: string,
  print: Print,
): Promise<never> {
  let shownText: string | undefined;
  let shownError: string | undefined;
  while (!interrupt.aborted) {
    try {
      const text = await capture(stdout, print);
      if (text !== shownText || shownError !== undefined) {
        if (stdout.isTerminal) await stdout.writeBytes(Buffer.from(CLEAR_SCREEN));
        else if (shownText !== undefined) stdout.write(separator);
        stdout.write(text);
      }
      shownText = text;
      shownError = undefined;
    } catch (error) {
      if (exitCodeOf(error) === EXIT.interrupted) break;
      if (shownText === undefined) throw error;
      if (messageOf(error) !== shownError) stderr.write(`${messageOf(error)}\n`);
      shownError = messageOf(error);
    }
    await clock.sleep(POLL_MS, interrupt);
  }
  throw new ExitError("", EXIT.interrupted);
}

async function capture({ isTerminal, columns }: TextOutput, print: Print): Promise<string> {
  const chunks: Uint8Array[] = [];
  await print({
    isTerminal,
    columns,
    write: (text) => void chunks.push(Buffer.from(text)),
    writeBytes: async (bytes) => void chunks.push(bytes),
  });
  return Buffer.concat(chunks).toString("utf8");
}
