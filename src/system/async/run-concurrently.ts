import { childController } from "./deadline.ts";

/**
 * Runs operations concurrently, like Go's errgroup: the first error aborts the others.
 * Waits for all of them, then throws that error. With `untilFirst`, the first return aborts them
 * too.
 */
export async function runConcurrently(
  parent: AbortSignal,
  operations: readonly ((signal: AbortSignal) => Promise<void>)[],
  { untilFirst = false }: { readonly untilFirst?: boolean } = {},
): Promise<void> {
  const { controller, release } = childController(parent);
  const failures: unknown[] = [];
  const run = async (work: (signal: AbortSignal) => Promise<void>): Promise<void> => {
    try {
      await work(controller.signal);
      if (untilFirst) controller.abort();
    } catch (error) {
      failures.push(error);
      controller.abort(error);
    }
  };
  try {
    await Promise.all(operations.map(run));
  } finally {
    release();
  }
  if (failures.length > 0) throw failures[0];
}
