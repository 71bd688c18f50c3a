import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { failureCode } from "./exhaustion.ts";

/**
 * Starts a program and resolves once it runs. Use this instead of `spawn`, which throws some
 * failures, emits others as events, and returns a child without pipes when out of file descriptors.
 * Here all failures reject, with `unavailable` if a retry may succeed.
 */
export async function startProgram(
  program: string,
  args: readonly string[],
  options: SpawnOptions,
): Promise<ChildProcess> {
  try {
    const child = spawn(program, args, options);
    // Also emitted when the signal aborts later: the program is killed, and "close" follows.
    child.on("error", () => undefined);
    await once(child, "spawn");
    return child;
  } catch (error) {
    throw new OperationalError(failureCode(error), messageOf(error), { cause: error });
  }
}
