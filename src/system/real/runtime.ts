export const NODE_VERSION = process.version;

/** Calls `listener` on every SIGHUP until `signal` aborts. */
export function onHangup(listener: () => void, signal: AbortSignal): void {
  process.on("SIGHUP", () => {
    if (!signal.aborted) listener();
  });
}

/**
 * Lets allocation alone pace the garbage collector's marking. In Node.js 20, its tasks otherwise
 * schedule the whole heap within 500 ms, and a large, busy manager stalls for most of that time.
 */
export function paceMarkingByAllocation(): void {
  if (!NODE_VERSION.startsWith("v20.")) return;
  // Loaded here, which saves a worker 1.5 MB.
  process.getBuiltinModule("node:v8").setFlagsFromString("--no-incremental-marking-task");
}
