import type grpc from "@grpc/grpc-js";
import { OperationalError, REASON_HEADER, parseReason } from "../../base/errors.ts";
import { codeOfStatus } from "../status.ts";

/** Converts a gRPC error. Connection errors get a readable message that names the peer. */
export function errorOfStatus(
  error: unknown,
  address: string,
  signal: AbortSignal,
): OperationalError {
  if (error instanceof OperationalError) return error;
  if (!isServiceError(error)) {
    return new OperationalError("unknown", `Call to ${address} failed`, { cause: error });
  }
  const code = codeOfStatus(error.code);
  if (signal.aborted && code === "cancelled") return cancelledBy(signal);
  if (code === "unavailable" && CONNECTION_ERROR.test(error.details)) {
    const text = `Cannot reach ${address}: ${describeConnectionError(error.details)}`;
    return new OperationalError(code, text, { reason: "unreachable", cause: error });
  }
  const [, bytes, limit] = TOO_LARGE.exec(error.details) ?? [];
  if (bytes === undefined) {
    const trailer = error.metadata?.get(REASON_HEADER)[0];
    return new OperationalError(code, error.details, { reason: parseReason(trailer) });
  }
  const text = `The message is too large: ${bytes} bytes; ${address} accepts at most ${limit}`;
  return new OperationalError(code, text, { reason: "tooLarge" });
}

export function cancelledBy(signal: AbortSignal): OperationalError {
  return new OperationalError("cancelled", "The call was cancelled", { cause: signal.reason });
}

/** Prefixes of grpc-js's connection errors. */
const CONNECTION_ERROR = /^(No connection|Connection dropped|Name resolution failed)/;

/** Matches both grpc-js and grpc-go. */
const TOO_LARGE = /received message larger than max \((\d+) vs\.? (\d+)\)/i;

const DESCRIPTIONS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, "connection refused; nothing listens there"],
  [/EHOSTUNREACH|ENETUNREACH/, "no route to host"],
  [/ETIMEDOUT/, "the connection timed out"],
  [/ECONNRESET|EPIPE|socket hang up/, "the connection was reset"],
  [/^Connection dropped/, "the connection was lost"],
  [/^Name resolution failed|ENOTFOUND|EAI_AGAIN/, "the host name cannot be resolved"],
  [/certificate has expired/, "its certificate has expired"],
  [/not yet valid/, "its certificate is not valid yet: compare the machines' clocks"],
  [
    /self[- ]signed certificate|unable to (get|verify)|signature failure/,
    "its certificate was not issued by this cluster's root",
  ],
  [/does not match certificate/, "its certificate is not that of a manager"],
];

function describeConnectionError(details: string): string {
  return DESCRIPTIONS.find(([pattern]) => pattern.test(details))?.[1] ?? details;
}

function isServiceError(error: unknown): error is grpc.ServiceError {
  return error instanceof Error && "code" in error && "details" in error;
}
