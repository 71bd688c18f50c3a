import {
  OperationalError,
  messageOf,
  type ErrorCode,
  ErrorWithReason,
  reasonOf,
  type ReasonOptions,
} from "../base/errors.ts";

/** Error with an HTTP status. Statuses and messages follow Docker's. */
export class ApiError extends ErrorWithReason {
  override readonly name = "ApiError";
  readonly status: number;

  constructor(status: number, message: string, options?: ReasonOptions) {
    super(message, options);
    this.status = status;
  }
}

export function badRequest(message: string): never {
  throw new ApiError(400, message);
}

/** gRPC code name and HTTP status for an error code. */
interface Translation {
  readonly grpc: string;
  readonly status: number;
}

// Source: moby errdefs FromStatusCode's table of gRPC codes; grpc-go codes for the names.
const TRANSLATIONS: Readonly<Record<ErrorCode, Translation>> = {
  cancelled: { grpc: "Canceled", status: 500 },
  unknown: { grpc: "Unknown", status: 500 },
  invalidArgument: { grpc: "InvalidArgument", status: 400 },
  deadlineExceeded: { grpc: "DeadlineExceeded", status: 500 },
  notFound: { grpc: "NotFound", status: 404 },
  alreadyExists: { grpc: "AlreadyExists", status: 409 },
  permissionDenied: { grpc: "PermissionDenied", status: 403 },
  resourceExhausted: { grpc: "ResourceExhausted", status: 500 },
  failedPrecondition: { grpc: "FailedPrecondition", status: 400 },
  aborted: { grpc: "Aborted", status: 500 },
  outOfRange: { grpc: "OutOfRange", status: 400 },
  // Docker returns 501, but the client can fix these requests.
  unimplemented: { grpc: "Unimplemented", status: 400 },
  internal: { grpc: "Internal", status: 500 },
  unavailable: { grpc: "Unavailable", status: 503 },
  dataLoss: { grpc: "DataLoss", status: 500 },
  unauthenticated: { grpc: "Unauthenticated", status: 401 },
};

export function errorResponseOf(error: unknown): {
  readonly status: number;
  readonly message: string;
} {
  if (error instanceof ApiError) return { status: error.status, message: error.message };
  if (error instanceof OperationalError) {
    return { status: TRANSLATIONS[error.code].status, message: error.message };
  }
  return { status: 500, message: "Internal error; see the daemon's log" };
}

/** Formats a Control service error the way Docker does. */
export function fromControl(error: unknown): unknown {
  if (!(error instanceof OperationalError)) return error;
  const { grpc, status } = TRANSLATIONS[error.code];
  const message = `rpc error: code = ${grpc} desc = ${messageOf(error)}`;
  return new ApiError(status, message, { reason: reasonOf(error), cause: error });
}

/** Removes the prefix that `fromControl` adds, and any that Docker's managers added before. */
export function withoutRpcPrefix(message: string): string {
  return message.replace(/^(rpc error: code = \w+ desc = )+/, "");
}
