/** gRPC status codes. HTTP statuses and exit codes are derived from them. */
export type ErrorCode =
  | "cancelled"
  | "unknown"
  | "invalidArgument"
  | "deadlineExceeded"
  | "notFound"
  | "alreadyExists"
  | "permissionDenied"
  | "resourceExhausted"
  | "failedPrecondition"
  | "aborted"
  | "outOfRange"
  | "unimplemented"
  | "internal"
  | "unavailable"
  | "dataLoss"
  | "unauthenticated";

/**
 * Every reason, with the text that identifies it in an error without one. Docker and older versions of
 * Skein send no reasons, and a custom `Channel` may drop them.
 * Source: moby daemon/cluster; swarmkit manager/state/raft, manager/state/store, manager/controlapi.
 */
const REASONS = {
  /** The connection failed; the peer did not reject the call. */
  unreachable: /^Cannot reach /,
  noLeader: /(^|[:=] )The swarm does not have a leader/,
  notLeader: /does not lead|raft: node lost leader status|raft: node is not yet part of a raft/,
  notInSwarm: /Use "docker swarm init"/,
  nodeRemoved: /the node was removed from this cluster/,
  unknownNode: /is not part of this cluster/,
  /** Another machine is connected with the identity of the caller. */
  copiedNode: /is connected from another machine/,
  memberRemoved: /raft: member was removed from the cluster/,
  badToken: /^invalid join token/,
  /** An update tried to change the name or data of a secret or config. */
  labelsOnly: /only updates to Labels are allowed/,
  /** The object has changed since the caller read it. */
  outdated: /update out of sequence/,
  /** A demotion needs a manager that is still joining, or still copying the stored images. */
  noSuccessor: / promoted, but not a manager yet| has the only copy of .*: try again when/,
  noAddress: /could not (choose an IP address to advertise|find the system's IP address)/,
  unknownRoute: /(^|: )(404 )?page not found/,
  /** Docker's manager lacks one of Skein's gRPC services. */
  unknownService: /unknown service skein\./,
  networkExists: /network with name \S+ already exists$/,
  /** The data comes from a newer release. A retry or restart does not help. */
  upgradeRequired: /: upgrade skeind on this node/,
  tooLarge: / too large: |raft message is too large|message larger than max/,
};

/** Identifies a failure that callers handle specially. These names are sent over the network. */
export type Reason = keyof typeof REASONS;

/** Name of the gRPC trailer and of the HTTP header that carry a reason. */
export const REASON_HEADER = "skein-reason";

export interface ReasonOptions {
  readonly reason?: Reason | undefined;
  readonly cause?: unknown;
}

export class ErrorWithReason extends Error {
  declare readonly reason?: Reason;

  constructor(message: string, options?: ReasonOptions) {
    super(message, options);
    if (options?.reason !== undefined) this.reason = options.reason;
  }
}

/** Returns undefined for unknown values, which a newer peer may send. */
export function parseReason(value: unknown): Reason | undefined {
  return typeof value === "string" && Object.hasOwn(REASONS, value) ? (value as Reason) : undefined;
}

/** Returns the error's reason, or infers it from the message if the error carries none. */
export function reasonOf(error: unknown): Reason | undefined {
  if (!(error instanceof ErrorWithReason)) return undefined;
  if (error.reason !== undefined) return error.reason;
  const match = Object.entries(REASONS).find(([, text]) => occursUnquoted(text, error.message));
  return parseReason(match?.[0]);
}

/** Messages put user input in quotes, and that input must not select a reason. */
function occursUnquoted(pattern: RegExp, message: string): boolean {
  const index = message.search(pattern);
  const quotes = message.slice(0, index).match(/(?<!\\)"/g) ?? [];
  return index >= 0 && quotes.length % 2 === 0;
}

/**
 * Expected failure, as opposed to a bug. The code selects the status, the reason is for callers, and
 * the message is for users. Source of the codes: gRPC core, statuscodes.
 */
export class OperationalError extends ErrorWithReason {
  override readonly name = "OperationalError";
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string, options?: ReasonOptions) {
    super(message, options);
    this.code = code;
  }
}

export function upgradeRequired(problem: string, cause?: unknown): OperationalError {
  const message = `${problem}: upgrade skeind on this node`;
  return new OperationalError("unimplemented", message, { reason: "upgradeRequired", cause });
}

export function notLeading(): OperationalError {
  return new OperationalError("unavailable", "This manager does not lead the cluster", {
    reason: "notLeader",
  });
}

/** Returns `unknown` for anything but an `OperationalError`. */
export function errorCodeOf(error: unknown): ErrorCode {
  return error instanceof OperationalError ? error.code : "unknown";
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the `code` that Node.js or a library set on an error, such as "ENOENT", or else "". */
export function errnoOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

/** Rethrows any error whose code is not `notFound`. Pass it to `catch`. */
export function ignoreNotFound(error: unknown): undefined {
  if (errorCodeOf(error) !== "notFound") throw error;
  return undefined;
}
