import type { Log } from "../log.ts";

/**
 * Ends the process when an exception or a rejected promise has no handler: nothing is known of the state
 * that it left behind.
 */
export function exitOnUncaught(log: Log): void {
  // Also called for rejected promises.
  process.on("uncaughtException", (error: unknown) => {
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    log.error("uncaught exception, the daemon ends", { reason });
    process.exit(1);
  });
}

/** Sends warnings of Node.js to the log rather than to the console. */
export function logProcessWarnings(log: Log): void {
  process.removeAllListeners("warning");
  process.on("warning", ({ message }) => log.warn("Node.js warning", { reason: message }));
}
