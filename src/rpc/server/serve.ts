import { once, type EventEmitter } from "node:events";
import grpc from "@grpc/grpc-js";
import { OperationalError, REASON_HEADER } from "../../base/errors.ts";
import type { Log } from "../../system/log.ts";
import type {
  CallContext,
  ClientStreamHandler,
  Method,
  Route,
  ServerStreamHandler,
  UnaryHandler,
} from "../../system/rpc.ts";
import { admit, revocationError, type AuthorizationRule } from "../authorize.ts";
import { IncomingStream } from "./incoming.ts";
import { dialableAddress, type Peers } from "./peers.ts";
import { detailsOf, statusOfCode } from "../status.ts";

type AnyCall =
  | grpc.ServerUnaryCall<Buffer, Buffer>
  | grpc.ServerWritableStream<Buffer, Buffer>
  | grpc.ServerReadableStream<Buffer, Buffer>;

export interface GrpcService {
  readonly definition: grpc.ServiceDefinition;
  readonly implementation: grpc.UntypedServiceImplementation;
}

/** What the calls of one server share. */
export interface ServerState {
  readonly rule: AuthorizationRule;
  readonly peers: Peers;
  readonly log: Log;
  /** Aborts when the server stops, with the reason that callers are given. */
  readonly stopping: AbortSignal;
  /** For each open stream: ends it if its caller may not make the call any more. */
  readonly rechecks: Set<() => void>;
}

/** The routes as gRPC services of raw bytes, so that what cannot be decoded is answered by us. */
export function serviceOf(routes: readonly Route[], state: ServerState): readonly GrpcService[] {
  return routes.map((route) => {
    const name = route.method.path;
    const raw = (bytes: Buffer): Buffer => bytes;
    const definition: grpc.ServiceDefinition = {
      [name]: {
        path: name,
        requestStream: route.method.kind === "clientStream",
        responseStream: route.method.kind === "serverStream",
        requestSerialize: raw,
        requestDeserialize: raw,
        responseSerialize: raw,
        responseDeserialize: raw,
      },
    };
    return { definition, implementation: { [name]: handlerOf(route, state) } };
  });
}

/** A gRPC handler for a route; the casts follow the method's kind, which its handler is made for. */
function handlerOf({ method, handler }: Route, state: ServerState): grpc.UntypedHandleCall {
  switch (method.kind) {
    case "unary":
      return serveUnary(method, handler as UnaryHandler<unknown, unknown>, state);
    case "serverStream":
      return serveServerStream(method, handler as ServerStreamHandler<unknown, unknown>, state);
    case "clientStream":
      return serveClientStream(method, handler as ClientStreamHandler<unknown, unknown>, state);
  }
}

type AnyMethod = Method<unknown, unknown>;

function serveUnary(
  method: AnyMethod,
  handler: UnaryHandler<unknown, unknown>,
  state: ServerState,
): grpc.handleUnaryCall<Buffer, Buffer> {
  return (call, respond) => {
    inContext(call, method, state, async (context) =>
      toBuffer(method, await handler(method.request.decode(call.request), context)),
    ).then(
      (response) => respond(null, response),
      (error: unknown) => respond(statusOf(error, method.path, state.log)),
    );
  };
}

function serveServerStream(
  method: AnyMethod,
  handler: ServerStreamHandler<unknown, unknown>,
  state: ServerState,
): grpc.handleServerStreamingCall<Buffer, Buffer> {
  return (call) => {
    inContext(call, method, state, async (context) => {
      const request = method.request.decode(call.request);
      for await (const message of handler(request, context)) {
        // A slow reader holds the handler back.
        if (!call.write(toBuffer(method, message))) await once(call, "drain", context);
        context.signal.throwIfAborted();
      }
      context.signal.throwIfAborted(); // A handler may end in silence when it is told to stop.
    }).then(
      () => call.end(),
      (error: unknown) => call.emit("error", statusOf(error, method.path, state.log)),
    );
  };
}

function serveClientStream(
  method: AnyMethod,
  handler: ClientStreamHandler<unknown, unknown>,
  state: ServerState,
): grpc.handleClientStreamingCall<Buffer, Buffer> {
  return (call, respond) => {
    inContext(call, method, state, async (context) => {
      // Until it hears from us, grpc-js keeps what it has sent, up to a megabyte a stream and a page
      // for each message: a link between managers lives for months.
      call.sendMetadata(new grpc.Metadata());
      const decode = (bytes: Buffer): unknown => method.request.decode(bytes);
      return toBuffer(
        method,
        await handler(new IncomingStream(call, decode, context.signal), context),
      );
    }).then(
      (response) => respond(null, response),
      (error: unknown) => respond(statusOf(error, method.path, state.log)),
    );
  };
}

/** Finds out who calls, checks that they may, and does `work` for them. */
async function inContext<T>(
  call: AnyCall,
  method: AnyMethod,
  { rule, peers, stopping, rechecks }: ServerState,
  work: (context: CallContext) => Promise<T>,
): Promise<T> {
  const metadata = textOf(call.metadata);
  const peer = { ...peers.callerOf(call), remoteAddress: dialableAddress(call.getPeer()) };
  const certificateProblem = peers.refusalOf(call);
  const { caller, remoteAddress, forwardedBy } = admit(
    method,
    peer,
    metadata,
    rule,
    certificateProblem,
  );
  const controller = new LazyAbortController();
  const recheck = (): void => {
    const reason = revocationError(method, peer, metadata, rule);
    if (reason) controller.abort(reason);
  };
  const stop = (): void => controller.abort(stopping.reason as Error); // See `Serving`.
  const onCancelled = (): void =>
    controller.abort(new OperationalError("cancelled", "The caller went away"));
  // Each kind of call types its own events; this one they share.
  (call as EventEmitter).once("cancelled", onCancelled);
  if (call.cancelled) onCancelled();
  // A unary call may end in peace for as long as the server waits.
  if (method.kind !== "unary") {
    if (stopping.aborted) stop();
    stopping.addEventListener("abort", stop, { once: true });
    rechecks.add(recheck);
  }
  try {
    const context = {
      ...{ caller, remoteAddress, forwardedBy, metadata },
      get signal() {
        return controller.signal;
      },
    };
    return await work(context);
  } catch (error) {
    // What fails because it was cut short is nobody's bug.
    throw controller.reason && !(error instanceof OperationalError) ? controller.reason : error;
  } finally {
    if (method.kind !== "unary") {
      stopping.removeEventListener("abort", stop);
      rechecks.delete(recheck);
    }
    (call as EventEmitter).off("cancelled", onCancelled); // gRPC says so of calls that ended well, too.
  }
}

/** How long a call has anybody to answer. Most calls are over before somebody asks for the signal. */
class LazyAbortController {
  #controller: AbortController | undefined;
  /** Why it was cut short; absent while it was not. */
  reason: Error | undefined;

  get signal(): AbortSignal {
    if (!this.#controller) {
      this.#controller = new AbortController();
      if (this.reason) this.#controller.abort(this.reason);
    }
    return this.#controller.signal;
  }

  abort(reason: Error): void {
    this.reason ??= reason;
    this.#controller?.abort(reason);
  }
}

function textOf(metadata: grpc.Metadata): Record<string, string> {
  const all: Record<string, string> = {};
  for (const [key, value] of Object.entries(metadata.getMap())) {
    if (typeof value === "string") all[key] = value;
  }
  return all;
}

function toBuffer(method: AnyMethod, message: unknown): Buffer {
  const bytes = method.response.encode(message);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** What the caller is told; what is not ours to tell is logged instead. */
function statusOf(error: unknown, path: string, log: Log): Partial<grpc.StatusObject> {
  if (error instanceof OperationalError) {
    const metadata = new grpc.Metadata();
    if (error.reason !== undefined) metadata.set(REASON_HEADER, error.reason);
    return { code: statusOfCode(error.code), details: detailsOf(error.message), metadata };
  }
  log.error("a call failed for an unexpected reason", { method: path, error });
  return { code: grpc.status.INTERNAL, details: "Internal error; the manager's log says more" };
}
