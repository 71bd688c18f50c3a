import { messageOf } from "../base/errors.ts";
import type { CliEnvironment } from "../cli/cli-environment.ts";
import { findCommand } from "./find-command.ts";
import { EXIT, exitCodeOf } from "../cli/exit.ts";
import { safeOutput, wrapForTerminal } from "../cli/format/terminal-text.ts";
import { PROGRAM, runCommand } from "./run-command.ts";

/** Runs one command line and returns the exit code. */
export async function runSkein(
  args: readonly string[],
  environment: CliEnvironment,
): Promise<number> {
  const { stdout, stderr } = environment;
  const cli = { ...environment, stdout: safeOutput(stdout), stderr: safeOutput(stderr) };
  try {
    await dispatch(args, cli);
    return EXIT.ok;
  } catch (error) {
    const message = messageOf(error);
    if (message !== "") cli.stderr.write(`${wrapForTerminal(stderr, message)}\n`);
    return exitCodeOf(error);
  }
}

/** Commander is slow to load. Only global options, help and unknown commands need it. */
async function dispatch(args: readonly string[], cli: CliEnvironment): Promise<void> {
  if (args[0] === "__complete") {
    return (await import("./completion/complete.ts")).complete(args.slice(1), cli);
  }
  const found = await findCommand(args);
  if (!found) return (await import("./root-command.ts")).runRoot(args, cli);
  return runCommand(`${PROGRAM} ${found.path}`, found.target, found.line, { cli, options: {} });
}
