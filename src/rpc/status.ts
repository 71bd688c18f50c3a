import grpc from "@grpc/grpc-js";
import { OperationalError, REASON_HEADER, type ErrorCode } from "../base/errors.ts";
import { shortened, wellFormed } from "../base/text.ts";
import type { CallStatus } from "../model/generated/types.ts";
import type { Log } from "../system/log.ts";

const STATUS: Readonly<Record<ErrorCode, grpc.status>> = {
  cancelled: grpc.status.CANCELLED,
  unknown: grpc.status.UNKNOWN,
  invalidArgument: grpc.status.INVALID_ARGUMENT,
  deadlineExceeded: grpc.status.DEADLINE_EXCEEDED,
  notFound: grpc.status.NOT_FOUND,
  alreadyExists: grpc.status.ALREADY_EXISTS,
  permissionDenied: grpc.status.PERMISSION_DENIED,
  resourceExhausted: grpc.status.RESOURCE_EXHAUSTED,
  failedPrecondition: grpc.status.FAILED_PRECONDITION,
  aborted: grpc.status.ABORTED,
  outOfRange: grpc.status.OUT_OF_RANGE,
  unimplemented: grpc.status.UNIMPLEMENTED,
  internal: grpc.status.INTERNAL,
  unavailable: grpc.status.UNAVAILABLE,
  dataLoss: grpc.status.DATA_LOSS,
  unauthenticated: grpc.status.UNAUTHENTICATED,
};

export function statusOfCode(code: ErrorCode): grpc.status {
  return STATUS[code];
}

export function codeOfStatus(status: number): ErrorCode {
  const found = Object.entries<number>(STATUS).find(([, value]) => value === status);
  return found ? (found[0] as ErrorCode) : "unknown"; // A key of the table above.
}

/**
 * Longest error details, percent-encoded. They are sent in an HTTP/2 header block, and Node.js never
 * sends one above 64 KB: the call hangs, and with it every other call of the connection.
 */
const MAX_DETAILS_BYTES = 4096;

/**
 * Makes a message safe for a gRPC status. Replaces lone surrogates, on which grpc-js's `encodeURI`
 * throws, and shortens long messages in the middle.
 */
export function detailsOf(message: string): string {
  return shortened(wellFormed(message), MAX_DETAILS_BYTES, (text) => encodeURI(text).length);
}

/** Unexpected errors are logged, and their details are hidden from the caller. */
export function callStatusOf(error: unknown, path: string, log: Log): CallStatus {
  if (error instanceof OperationalError) {
    const { code, message, reason = "" } = error;
    return { code: statusOfCode(code), details: detailsOf(message), reason };
  }
  log.error("a call failed for an unexpected reason", { method: path, error });
  const details = "Internal error; see the manager's log";
  return { code: grpc.status.INTERNAL, details, reason: "" };
}

export function grpcStatusOf({ code, details, reason }: CallStatus): grpc.StatusObject {
  const metadata = new grpc.Metadata();
  if (reason !== "") metadata.set(REASON_HEADER, reason);
  return { code: statusOfCode(codeOfStatus(code)), details, metadata };
}
