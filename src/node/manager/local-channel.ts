import { OperationalError } from "../../base/errors.ts";
import type {
  CallContext,
  CallOptions,
  Channel,
  ClientStream,
  ClientStreamHandler,
  Identity,
  Method,
  Route,
  ServerStreamHandler,
  UnaryHandler,
} from "../../system/rpc.ts";
import { BoundedQueue } from "../../system/async/bounded-queue.ts";
import { unlessAborted } from "../../system/async/deadline.ts";
import { UNBUFFERED } from "../../system/async/queue-limits.ts";

/**
 * Creates an in-process channel that calls `routes` as `caller`, without encoding messages. Calls that
 * may be forwarded need a real `remoteAddress`, because the leader records it as the node's.
 */
export function localChannel(
  routes: readonly Route[],
  caller: Identity,
  remoteAddress = "local",
): Channel {
  const byPath = new Map(routes.map((route) => [route.method.path, route]));

  const handlerOf = (method: Pick<Method<never, never>, "path">): Route["handler"] => {
    const route = byPath.get(method.path);
    if (!route) throw new OperationalError("unimplemented", `Unknown method ${method.path}`);
    return route.handler;
  };
  const contextOf = ({ metadata = {}, signal }: CallOptions): CallContext => ({
    caller,
    remoteAddress,
    metadata,
    signal,
  });

  // The casts are safe: `serve` checked each handler against its method's types.
  return {
    unary: async <Request, Response>(
      method: Method<Request, Response, "unary">,
      request: Request,
      options: CallOptions,
    ) => {
      const handler = handlerOf(method) as UnaryHandler<Request, Response>;
      return handler(request, contextOf(options));
    },
    async *serverStream<Request, Response>(
      method: Method<Request, Response, "serverStream">,
      request: Request,
      options: CallOptions,
    ) {
      const handler = handlerOf(method) as ServerStreamHandler<Request, Response>;
      yield* handler(request, contextOf(options));
    },
    clientStream: <Request, Response>(
      method: Method<Request, Response, "clientStream">,
      options: CallOptions,
    ) => {
      const handler = handlerOf(method) as ClientStreamHandler<Request, Response>;
      return streamTo(handler, contextOf(options));
    },
    close: () => undefined,
  };
}

/** Opens a client stream to an in-process handler. An abort ends both sides. */
function streamTo<Request, Response>(
  handler: ClientStreamHandler<Request, Response>,
  context: CallContext,
): ClientStream<Request, Response> {
  const queue = new BoundedQueue<Request>(UNBUFFERED);
  const response = handler(queue.read(context.signal), context);
  // Discard unread messages once the handler returns. `finish` returns its response.
  response.then(
    () => queue.discard(),
    (error: unknown) => queue.fail((context.signal.reason ?? error) as Error),
  );
  return {
    send: (value) => queue.write(value, context.signal),
    finish: () => {
      queue.end();
      return unlessAborted(response, context.signal);
    },
  };
}
