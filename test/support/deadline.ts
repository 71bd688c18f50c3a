import { runInNewContext } from "node:vm";

const DEADLINE_MS = 60_000;

/**
 * Runs synchronous work that would take hours if it had the bug under test, and throws if it hangs.
 * No timer can interrupt such work, not even the test's timeout.
 */
export function withoutHanging<T>(work: () => T): T {
  return runInNewContext("work()", { work }, { timeout: DEADLINE_MS }) as T;
}
