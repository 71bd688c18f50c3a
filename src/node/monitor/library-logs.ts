import { format } from "node:util";
import grpc from "@grpc/grpc-js";
import { logProcessWarnings } from "../../system/real/uncaught.ts";
import type { Log } from "../../system/log.ts";

/**
 * Redirects warnings from Node.js and grpc-js to the log. By default they go to the console, which
 * blocks the process if the terminal is not read, and they may contain text from remote callers.
 */
export function captureLibraryLogs(log: Log): void {
  const report = (...parts: readonly unknown[]): void =>
    log.warn("gRPC library", { reason: format(...parts) });
  grpc.setLogger({ error: report, info: report, debug: report });
  logProcessWarnings(log);
}
