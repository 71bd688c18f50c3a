export const NODE_VERSION = process.version;

/** Calls `listener` on every SIGHUP until `signal` aborts. */
export function onHangup(listener: () => void, signal: AbortSignal): void {
  process.on("SIGHUP", () => {
    if (!signal.aborted) listener();
  });
}
