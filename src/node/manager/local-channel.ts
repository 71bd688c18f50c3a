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
 * A channel to this very process: calls its routes as `caller`, with nothing encoded and nothing
 * on the wire. What the control API uses on the manager that leads.
 */
export function localChannel(routes: readonly Route[], caller: Identity): Channel {
  const byPath = new Map(routes.map((route) => [route.method.path, route]));

  const handlerOf = (method: Pick<Method<never, never>, "path">): Route["handler"] => {
    const route = byPath.get(method.path);
    if (!route) throw new OperationalError("unimplemented", `Unknown method ${method.path}`);
    return route.handler;
  };
  const contextOf = ({ signal, metadata }: CallOptions): CallContext => ({
    caller,
    remoteAddress: "local",
    metadata: metadata ?? {},
    signal,
  });

  // The casts below: `serve` checked that each handler has its method's types.
  return {
    unary: async <Request, Response>(
      method: Method<Request, Response, "unary">,
      request: Request,
      options: CallOptions,
    ) => {
      const handler = handlerOf(method) as UnaryHandler<Request, Response>;
      return handler(request, contextOf(options));
    },
    serverStream: <Request, Response>(
      method: Method<Request, Response, "serverStream">,
      request: Request,
      options: CallOptions,
    ) => {
      const handler = handlerOf(method) as ServerStreamHandler<Request, Response>;
      return handler(request, contextOf(options));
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

/** A client stream to a handler of this process. Ends on both sides when its signal aborts. */
function streamTo<Request, Response>(
  handler: ClientStreamHandler<Request, Response>,
  context: CallContext,
): ClientStream<Request, Response> {
  const queue = new BoundedQueue<Request>(UNBUFFERED);
  const answer = handler(queue.read(context.signal), context);
  // What the handler did not take by the time of its answer goes nowhere; finish() tells the answer.
  answer.then(
    () => queue.discard(),
    (error: unknown) => queue.fail((context.signal.reason ?? error) as Error),
  );
  return {
    send: (value) => queue.write(value, context.signal),
    finish: () => {
      queue.end();
      return unlessAborted(answer, context.signal);
    },
  };
}
