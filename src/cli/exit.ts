import { errorCodeOf, messageOf } from "../base/errors.ts";

/** Exit codes, the same as the docker command line's. Only `--plan`, `risks` and `status` use 2 or 3. */
export const EXIT = {
  ok: 0,
  failed: 1,
  changes: 2,
  outage: 3,
  usage: 125,
  interrupted: 130,
} as const;

/** Ends a command with a message on stderr (none when empty) and an exit code. */
export class ExitError extends Error {
  override readonly name = "ExitError";
  readonly exitCode: number;

  constructor(message: string, exitCode: number = EXIT.failed, options?: { cause?: unknown }) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

export function exitCodeOf(error: unknown): number {
  if (error instanceof ExitError) return error.exitCode;
  return errorCodeOf(error) === "cancelled" ? EXIT.interrupted : EXIT.failed;
}

/** Successful results, and one error that combines all failures. */
export interface BatchResult<T> {
  readonly found: readonly T[];
  readonly failure: ExitError | undefined;
}

/** Runs `work` on each item in order. Continues after failures, but stops on Ctrl-C. */
export async function gather<T, Item>(
  items: readonly Item[],
  work: (item: Item) => Promise<T>,
): Promise<BatchResult<T>> {
  const found: T[] = [];
  const failures: unknown[] = [];
  for (const item of items) {
    try {
      found.push(await work(item));
    } catch (error) {
      if (exitCodeOf(error) === EXIT.interrupted) throw error;
      failures.push(error);
    }
  }
  if (failures.length === 0) return { found, failure: undefined };
  const message = failures.map(messageOf).join("\n");
  return { found, failure: new ExitError(message, EXIT.failed, { cause: failures[0] }) };
}

/** Like `gather`, but rejects at the end if any item failed. */
export async function forEachItem<Item>(
  items: readonly Item[],
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const { failure } = await gather(items, work);
  throwFailures(failure);
}

/** Throws one combined error if there are any failures. */
export function throwFailures(...failures: readonly (ExitError | undefined)[]): void {
  const messages = failures.flatMap((failure) => (failure ? [failure.message] : []));
  const cause = failures.find((failure) => failure !== undefined);
  if (cause) throw new ExitError(messages.join("\n"), EXIT.failed, { cause });
}
