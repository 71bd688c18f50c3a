import type { TextOutput } from "../../../../cli/cli-environment.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { NULL_OUTPUT } from "../../../../cli/progress/wait.ts";

export interface OutputFlags {
  readonly ansi?: string;
  readonly progress?: string;
  readonly quietBuild?: boolean;
  readonly plan?: boolean;
}

/** Applies `--progress` and `--ansi` to a command whose only output is its progress, or a plan. */
export function withProgress(context: CommandContext, flags: OutputFlags): CommandContext {
  const isQuiet = flags.progress === "quiet";
  const isPlain = isQuiet || flags.progress === "plain" || flags.ansi === "never";
  const { stderr } = context;
  const plain: TextOutput = {
    write: (text) => stderr.write(text),
    writeBytes: (bytes) => stderr.writeBytes(bytes),
    isTerminal: false,
    columns: stderr.columns,
  };
  return {
    ...context,
    ...(isPlain && { stderr: plain }),
    ...(isQuiet && flags.plan !== true && { stdout: NULL_OUTPUT }),
    ...((isQuiet || flags.quietBuild === true) && {
      env: { ...context.env, BUILDKIT_PROGRESS: "quiet" },
    }),
  };
}
