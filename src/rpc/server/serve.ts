import { once, type EventEmitter } from "node:events";
import grpc from "@grpc/grpc-js";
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
import { callStatusOf, grpcStatusOf } from "../status.ts";
import { asBuffer } from "../../wire/runtime.ts";
import { DISCONNECTED, LazyAbortController, failureOf } from "./lazy-abort-controller.ts";
import { LazyContext } from "../lazy-context.ts";
import type { TurnLimit } from "../../system/async/pacing.ts";

type AnyCall =
  | grpc.ServerUnaryCall<Buffer, Buffer>
  | grpc.ServerWritableStream<Buffer, Buffer>
  | grpc.ServerReadableStream<Buffer, Buffer>;

export interface GrpcService {
  readonly definition: grpc.ServiceDefinition;
  readonly implementation: grpc.UntypedServiceImplementation;
}

export interface ServerState {
  readonly rule: AuthorizationRule;
  readonly peers: Peers;
  readonly log: Log;
  /** Aborts on shutdown, with the error to send to callers. */
  readonly stopping: AbortSignal;
  /** One callback per open stream, which ends the stream if it is no longer authorized. */
  readonly rechecks: Set<() => void>;
  /** Callbacks that abort the unary calls in flight, for the end of the shutdown grace period. */
  readonly unaryAborts?: Set<() => void>;
  /** Paces the cleanup of server streams, because a lost rack cancels thousands at once. */
  readonly cancelLimit?: TurnLimit;
}

/**
 * Exposes routes as raw-byte gRPC services, so that decoding errors get our own status and message.
 */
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

/** The casts are safe: a route's handler always matches its method's kind. */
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
        // Apply backpressure to the handler.
        if (!call.write(toBuffer(method, message))) await once(call, "drain", context);
        context.signal.throwIfAborted();
      }
      context.signal.throwIfAborted(); // An aborted handler may return without throwing.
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
      // A grpc-js client retains sent messages until it receives headers: up to 1 MB per stream,
      // plus a page per message. Streams between managers stay open for months.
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

/** Authenticates and authorizes the caller, then runs `work`. */
async function inContext<T>(
  call: AnyCall,
  method: AnyMethod,
  { rule, peers, stopping, rechecks, unaryAborts, cancelLimit }: ServerState,
  work: (context: CallContext) => Promise<T>,
): Promise<T> {
  const metadata = textOf(call.metadata);
  const peer = peers.identifierOf(call, dialableAddress(call.getPeer()))();
  const certificateProblem = peers.refusalOf(call);
  const origin = admit(method, peer, metadata, rule, certificateProblem);
  const controller = new LazyAbortController();
  const recheck = (): void => {
    const reason = revocationError(method, peer, metadata, rule);
    if (reason) controller.abort(reason);
  };
  const stop = (): void => controller.abort(stopping.reason as Error);
  const cancel = (): void => controller.abort(DISCONNECTED);
  const onCancelled = (): void => {
    if (cancelLimit && method.kind === "serverStream") void cancelLimit.wait().then(cancel);
    else cancel();
  };
  // All call types emit this event, but their typings are incompatible.
  (call as EventEmitter).once("cancelled", onCancelled);
  if (call.cancelled) cancel();
  // Unary calls may finish during the shutdown grace period.
  if (method.kind === "unary") unaryAborts?.add(cancel);
  else {
    if (stopping.aborted) stop();
    stopsOf(stopping).add(stop);
    rechecks.add(recheck);
  }
  try {
    return await work(new LazyContext(origin, metadata, controller));
  } catch (error) {
    throw failureOf(error, controller.reason);
  } finally {
    if (method.kind === "unary") unaryAborts?.delete(cancel);
    else {
      stopsOf(stopping).delete(stop);
      rechecks.delete(recheck);
    }
    (call as EventEmitter).off("cancelled", onCancelled); // gRPC also emits this after a successful call.
  }
}

const stopsBySignal = new WeakMap<AbortSignal, Set<() => void>>();

/** Shares one abort listener among all streams, because adding a listener scans the existing ones. */
export function stopsOf(stopping: AbortSignal): Set<() => void> {
  const existing = stopsBySignal.get(stopping);
  if (existing) return existing;
  const stops = new Set<() => void>();
  stopsBySignal.set(stopping, stops);
  stopping.addEventListener("abort", () => stops.forEach((stop) => stop()), { once: true });
  return stops;
}

export function textOf(metadata: grpc.Metadata): Record<string, string> {
  const all: Record<string, string> = {};
  for (const [key, value] of Object.entries(metadata.getMap())) {
    if (typeof value === "string") all[key] = value;
  }
  return all;
}

function toBuffer(method: AnyMethod, message: unknown): Buffer {
  return asBuffer(method.response.encode(message));
}

function statusOf(error: unknown, path: string, log: Log): Partial<grpc.StatusObject> {
  return grpcStatusOf(callStatusOf(error, path, log));
}
