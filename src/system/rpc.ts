import { OperationalError } from "../base/errors.ts";
import type { NodeRole } from "../model/generated/types.ts";

/** Serializes one message type. `decode` throws `invalidArgument` for malformed input. */
export interface Codec<T> {
  encode(message: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

export type MethodKind = "unary" | "serverStream" | "clientStream";

/** Allowed callers: any peer, or peers whose certificate has one of these roles. */
export type Authorization = "anyone" | readonly NodeRole[];

/** Typed descriptor of an RPC method. Instances are generated in `wire/generated/services.ts`. */
export interface Method<Request, Response, Kind extends MethodKind = MethodKind> {
  /** gRPC path: `/package.Service/Method`. */
  readonly path: string;
  readonly kind: Kind;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
  readonly authorized: Authorization;
}

export type UnaryMethod<Request, Response> = Method<Request, Response, "unary">;
export type ServerStreamMethod<Request, Response> = Method<Request, Response, "serverStream">;
export type ClientStreamMethod<Request, Response> = Method<Request, Response, "clientStream">;

/** Peer identity from the CN, OU and O fields of its certificate. */
export interface Identity {
  readonly nodeId: string;
  readonly role: NodeRole;
  /** The cluster's id. */
  readonly organization: string;
}

/** Call metadata, with lower-case keys. */
export type Metadata = Readonly<Record<string, string>>;

export interface CallContext {
  /** Authenticated caller (the original one for a forwarded call). Absent without a certificate. */
  readonly caller?: Identity | undefined;
  /** `host:port` of the caller (the original one for a forwarded call). */
  readonly remoteAddress: string;
  /** Node id of the manager that forwarded the call, if any. */
  readonly forwardedBy?: string | undefined;
  readonly metadata: Metadata;
  /** Aborts when the caller disconnects, the deadline passes or the server stops. */
  readonly signal: AbortSignal;
}

/** Throws `unauthenticated` if the caller presented no certificate. */
export function callerIdOf({ caller }: Pick<CallContext, "caller">): string {
  if (caller !== undefined) return caller.nodeId;
  throw new OperationalError("unauthenticated", "The call needs a node's certificate");
}

export type UnaryHandler<Request, Response> = (
  request: Request,
  context: CallContext,
) => Promise<Response>;
/** The stream ends with the iterator. A slow reader applies backpressure. */
export type ServerStreamHandler<Request, Response> = (
  request: Request,
  context: CallContext,
) => AsyncIterable<Response>;
export type ClientStreamHandler<Request, Response> = (
  requests: AsyncIterable<Request>,
  context: CallContext,
) => Promise<Response>;

export type HandlerOf<M> =
  M extends Method<infer Request, infer Response, infer Kind>
    ? Kind extends "unary"
      ? UnaryHandler<Request, Response>
      : Kind extends "serverStream"
        ? ServerStreamHandler<Request, Response>
        : ClientStreamHandler<Request, Response>
    : never;

/** Create routes with `serve`, which checks that the handler matches the method. */
export interface Route {
  readonly method: Method<unknown, unknown>;
  readonly handler:
    | UnaryHandler<unknown, unknown>
    | ServerStreamHandler<unknown, unknown>
    | ClientStreamHandler<unknown, unknown>;
}

export function serve<M extends { readonly kind: MethodKind }>(
  method: M,
  handler: HandlerOf<M>,
): Route {
  // Erase the types, which the signature has checked, so that routes fit in one list.
  return { method, handler } as unknown as Route;
}

export interface CallOptions {
  readonly signal: AbortSignal;
  readonly metadata?: Metadata;
}

/** The sending half of a client stream. */
export interface ClientStream<Request, Response> {
  /** Resolves when the stream can accept more messages. Rejects if it has failed. */
  send(request: Request): Promise<void>;
  /** Half-closes the stream and returns the server's response. */
  finish(): Promise<Response>;
}

/**
 * RPC client for one peer. Calls fail with an `OperationalError` that has the peer's status code.
 */
export interface Channel {
  unary<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response>;
  /** Ends normally when the server ends the stream, throws when it fails or `signal` aborts. */
  serverStream<Request, Response>(
    method: ServerStreamMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): AsyncIterable<Response>;
  clientStream<Request, Response>(
    method: ClientStreamMethod<Request, Response>,
    options: CallOptions,
  ): ClientStream<Request, Response>;
  close(): void;
}

/**
 * Opens channels to other nodes. `certified` uses mutual TLS. `anonymous` sends no client
 * certificate and verifies the server only if `rootCa` is set. On first contact, the caller instead
 * checks the downloaded root against the join token's digest.
 */
export interface Dialer {
  certified(address: string, options?: DialOptions): Channel;
  anonymous(address: string, rootCa?: string): Channel;
}

export interface DialOptions {
  /** Sends all calls over one connection with a wide flow-control window, so it must carry no heartbeats. */
  readonly isBulk?: boolean;
}
