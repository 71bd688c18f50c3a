import { messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { EXIT, ExitError, exitCodeOf } from "../../../../cli/exit.ts";
import { waitForService } from "../../../../cli/progress/wait.ts";
import type { TextOutput } from "../../../../cli/cli-environment.ts";
import { inBackground } from "../../../../cli/progress/poll.ts";
import { STACK_STALL_MS, StallDetector } from "../../../../cli/progress/stall-detector.ts";

/**
 * Waits for all services concurrently, prefixing progress lines with the service name. Rejects with
 * all failures combined.
 */
export async function waitForStack(
  context: CommandContext,
  stack: string,
  services: readonly string[],
  options: { readonly quiet: boolean; readonly timeout: number | undefined },
): Promise<void> {
  const failures: unknown[] = [];
  const shared = { ...options, stalls: new StallDetector(STACK_STALL_MS) };
  await Promise.all(
    services.map(async (service) => {
      const stdout = prefixed(context.stdout, service);
      await waitForService({ ...context, stdout }, service, shared).catch((error: unknown) => {
        failures.push(error);
      });
    }),
  );
  if (failures.length === 0) return;
  if (failures.some((failure) => exitCodeOf(failure) === EXIT.interrupted)) {
    const message = inBackground(`${context.program} stack ps ${stack}`);
    throw new ExitError(message, EXIT.interrupted, { cause: failures[0] });
  }
  throw new ExitError(failures.map(messageOf).join("\n"), EXIT.failed, { cause: failures[0] });
}

function prefixed(output: TextOutput, name: string): TextOutput {
  return {
    write: (text) => output.write(text.replace(/^(?=.)/gm, `${name}: `)),
    writeBytes: (bytes) => output.writeBytes(bytes),
    // Concurrent progress displays cannot redraw in place, so use line output.
    isTerminal: false,
    columns: output.columns,
  };
}
