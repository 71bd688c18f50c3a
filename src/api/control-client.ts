import { OperationalError, messageOf, reasonOf } from "../base/errors.ts";
import { callerMetadata, type Caller } from "../model/access/caller.ts";
import type { Clock } from "../system/clock.ts";
import { withDeadline } from "../system/async/deadline.ts";
import { retry } from "../system/async/retry.ts";
import type { UnaryMethod } from "../system/rpc.ts";
import { ApiError, fromControl, withoutRpcPrefix } from "./api-error.ts";
import type { NodeControl } from "./node-control.ts";

/** Source: moby daemon/cluster swarmRequestTimeout. */
const CALL_TIMEOUT_MS = 20_000;
/** Calls wait this long for an election. Later in the same outage they fail immediately. */
const ELECTION_MS = 2_000;
const POLL_MS = 25;

/** Calls the leader's Control service and translates errors to Docker's format. */
export type ControlCall = <Request, Response>(
  method: UnaryMethod<Request, Response>,
  request: Request,
  signal: AbortSignal,
  caller?: Caller,
) => Promise<Response>;

/** Binds calls to the client of one request. Unbound calls are attributed to this node. */
export function bindCaller(caller: Caller, control: ControlCall): ControlCall {
  return (method, request, signal) => control(method, request, signal, caller);
}

/** Retries calls during an election, so that clients do not notice a short loss of the leader. */
export function withElectionRetry(call: ControlCall, clock: Clock): ControlCall {
  let leaderlessSinceMs: number | undefined;
  // Retrying a write is safe, because `noLeader` is raised only if its transaction reached no log.
  const backoff = (error: unknown): number | undefined => {
    if (reasonOf(error) !== "noLeader") return undefined;
    leaderlessSinceMs ??= clock.monotonicMs();
    return clock.monotonicMs() - leaderlessSinceMs < ELECTION_MS ? POLL_MS : undefined;
  };
  return async (method, request, signal, caller) => {
    const response = await retry({ clock, signal, backoff }, () =>
      call(method, request, signal, caller),
    );
    leaderlessSinceMs = undefined;
    return response;
  };
}

export function controlOf(
  node: Pick<NodeControl, "control">,
  clock: Clock,
  timeoutMs = CALL_TIMEOUT_MS,
): ControlCall {
  return async (method, request, signal, caller) => {
    try {
      const channel = node.control();
      const metadata = caller ? callerMetadata(caller) : {};
      return await withDeadline(clock, timeoutMs, signal, (limited) =>
        channel.unary(method, request, { signal: limited, metadata }).catch((error: unknown) => {
          throw fromControl(error);
        }),
      );
    } catch (error) {
      throw asNoLeaderError(error) ?? asTimeoutError(error) ?? asTooLargeError(error) ?? error;
    }
  };
}

/** Docker reports a missing leader with the code Unknown. */
function asNoLeaderError(error: unknown): ApiError | undefined {
  if (reasonOf(error) !== "noLeader") return undefined;
  const message = `rpc error: code = Unknown desc = ${withoutRpcPrefix(messageOf(error))}`;
  return new ApiError(500, message, { reason: "noLeader", cause: error });
}

/** The request exceeds the transaction size limit, so retrying cannot help. */
export class TooLargeError extends ApiError {}

function asTooLargeError(error: unknown): ApiError | undefined {
  if (reasonOf(error) !== "tooLarge") return undefined;
  return new TooLargeError(400, messageOf(error), { reason: "tooLarge", cause: error });
}

function asTimeoutError(error: unknown): ApiError | undefined {
  if (!(error instanceof OperationalError) || error.code !== "deadlineExceeded") return undefined;
  const message = "rpc error: code = DeadlineExceeded desc = context deadline exceeded";
  return new ApiError(500, message, { cause: error });
}
