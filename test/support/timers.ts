import type { ExecutionContext } from "ava";

/**
 * Passes the delay of every global `setTimeout` through `replace` until the test ends. For code
 * that does not use the `Clock` seam. The test must be serial.
 */
export function replaceDelays(t: ExecutionContext, replace: (ms: number) => number): void {
  const { setTimeout } = globalThis;
  const replaced = (callback: () => void, ms = 0, ...args: []): NodeJS.Timeout =>
    setTimeout(callback, replace(ms), ...args);
  globalThis.setTimeout = replaced as typeof setTimeout;
  t.teardown(() => (globalThis.setTimeout = setTimeout));
}
