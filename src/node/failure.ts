import { OperationalError } from "../base/errors.ts";

/** Formats a fatal error: the message for an operational error, the stack trace for a bug. */
export function describeFailure(error: unknown): string {
  if (error instanceof OperationalError) return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
