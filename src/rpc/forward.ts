import { assert } from "../base/assert.ts";
import { OperationalError } from "../base/errors.ts";
import type {
  CallContext,
  CallOptions,
  Channel,
  ClientStreamHandler,
  Method,
  Route,
  ServerStreamHandler,
  UnaryHandler,
} from "../system/rpc.ts";
import { childController } from "../system/async/deadline.ts";
import { forwardedMetadata } from "./forwarded.ts";

/** Undefined if no leader is known. */
export type LeaderAddress = "self" | Channel | undefined;

export const NO_LEADER =
  "The swarm does not have a leader. It's possible that too few managers are online. " +
  "Make sure more than half of the managers are online.";

/** Wraps routes so that followers forward calls to the leader on the caller's behalf. */
export function forwardToLeader(
  routes: readonly Route[],
  leader: () => LeaderAddress,
): readonly Route[] {
  return routes.map(({ method, handler }) => ({ method, handler: wrap(method, handler, leader) }));
}

/**
 * Wraps routes to reject calls on non-leaders, so that a deposed or restarted manager never serves
 * stale data.
 */
export function leadersOnly(routes: readonly Route[], isLeader: () => boolean): readonly Route[] {
  return routes.map(({ method, handler }) => {
    assert(method.kind === "unary", `leadersOnly: ${method.path} is a stream`);
    const handle = handler as UnaryHandler<unknown, unknown>; // Asserted above.
    const guarded: UnaryHandler<unknown, unknown> = async (request, context) => {
      if (!isLeader()) throw new OperationalError("unavailable", NO_LEADER, { reason: "noLeader" });
      return handle(request, context);
    };
    return { method, handler: guarded };
  });
}

function wrap(
  method: Method<unknown, unknown>,
  handler: Route["handler"],
  leader: () => LeaderAddress,
): Route["handler"] {
  const remoteLeader = (): Channel | undefined => {
    const address = leader();
    if (address === undefined)
      throw new OperationalError("unavailable", NO_LEADER, { reason: "noLeader" });
    return address === "self" ? undefined : address;
  };
  const options = (context: CallContext, signal = context.signal): CallOptions => ({
    signal,
    metadata: forwardedMetadata(context),
  });

  // The casts are safe: a route's handler always matches its method's kind.
  switch (method.kind) {
    case "unary":
      return async (request: unknown, context: CallContext) => {
        const channel = remoteLeader();
        if (!channel) return (handler as UnaryHandler<unknown, unknown>)(request, context);
        return channel.unary(
          method as Method<unknown, unknown, "unary">,
          request,
          options(context),
        );
      };
    case "serverStream": {
      const handle = handler as ServerStreamHandler<unknown, unknown>;
      const forward = async function* (request: unknown, context: CallContext) {
        const channel = remoteLeader();
        yield* channel
          ? channel.serverStream(
              method as Method<unknown, unknown, "serverStream">,
              request,
              options(context),
            )
          : handle(request, context);
      };
      // A leader has five streams per node, and each generator in between takes memory.
      return (request: unknown, context: CallContext) =>
        (leader() === "self" ? handle : forward)(request, context);
    }
    case "clientStream":
      return async (requests: AsyncIterable<unknown>, context: CallContext) => {
        const channel = remoteLeader();
        if (!channel) return (handler as ClientStreamHandler<unknown, unknown>)(requests, context);
        // Cancel the call to the leader if the incoming stream fails.
        const { controller, release } = childController(context.signal);
        try {
          const stream = channel.clientStream(
            method as Method<unknown, unknown, "clientStream">,
            options(context, controller.signal),
          );
          for await (const request of requests) await stream.send(request);
          return await stream.finish();
        } finally {
          controller.abort();
          release();
        }
      };
  }
}
