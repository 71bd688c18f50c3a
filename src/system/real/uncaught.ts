import type { Log } from "../log.ts";

/** Exits on an uncaught exception or unhandled rejection, because the state may be inconsistent. */
export function exitOnUncaught(log: Log): void {
  // Node.js also emits this event for unhandled rejections.
  process.on("uncaughtException", (error: unknown) => {
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    log.error("uncaught exception, exiting", { reason });
    process.exit(1);
  });
}

/** Redirects Node.js warnings from the console to the log. */
export function logProcessWarnings(log: Log): void {
  process.removeAllListeners("warning");
  process.on("warning", ({ message }) => log.warn("Node.js warning", { reason: message }));
}
