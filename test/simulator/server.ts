import { OperationalError, errorCodeOf, messageOf, reasonOf } from "../../src/base/errors.ts";
import {
  admit,
  revocationError,
  type AuthorizationRule,
  type Peer,
} from "../../src/rpc/authorize.ts";
import { BACKDATED_MS } from "../../src/system/certificates.ts";
import type {
  CallContext,
  ClientStreamHandler,
  Method,
  Route,
  ServerStreamHandler,
  UnaryHandler,
} from "../../src/system/rpc.ts";
import { CallEnd } from "./call.ts";
import type { Endpoint, Frame } from "./connection.ts";

export interface ServingOptions extends AuthorizationRule {
  readonly routeOf: (path: string) => Route | undefined;
}

interface ActiveCall {
  readonly call: CallEnd;
  readonly controller: AbortController;
  /** Returns an error if the caller has lost access. Set only for authorized streams. */
  checkRevoked?: () => OperationalError | undefined;
}

/** The server side of a connection: authorizes calls, runs handlers and sends responses. */
export class ServedConnection {
  readonly #endpoint: Endpoint;
  readonly #options: ServingOptions;
  readonly #calls = new Map<number, ActiveCall>();

  constructor(endpoint: Endpoint, options: ServingOptions) {
    this.#endpoint = endpoint;
    this.#options = options;
    endpoint.listener = {
      onFrame: (frame) => this.#onFrame(frame),
      onClose: (error) => this.#abortAll(error),
    };
  }

  /** Stops serving: calls in progress are aborted and the connection is closed. */
  stop(): void {
    const error = new OperationalError("unavailable", "The server is stopping");
    this.#abortAll(error);
    this.#endpoint.close(error);
  }

  /** Ends the streams whose caller is no longer authorized, like the real server. */
  recheck(): void {
    for (const { call, controller, checkRevoked: check } of [...this.#calls.values()]) {
      const reason = check?.();
      if (reason === undefined) continue;
      this.#finish(call, reason);
      call.fail(reason);
      controller.abort(reason);
    }
  }

  get #peer(): Peer {
    const { peerIdentity: caller, address: remoteAddress } = this.#endpoint;
    const issuedAtMs = caller && caller.notBeforeMs + BACKDATED_MS;
    return { caller, issuedAtMs, remoteAddress };
  }

  #abortAll(error: OperationalError): void {
    for (const { call, controller } of this.#calls.values()) {
      call.fail(error);
      controller.abort(error);
    }
    this.#calls.clear();
  }

  #onFrame(frame: Frame): void {
    if (frame.kind === "open") {
      this.#start(frame);
      return;
    }
    const active = this.#calls.get(frame.call);
    if (active === undefined) return;
    if (frame.kind === "cancel") {
      const error = new OperationalError("cancelled", "The caller cancelled the call");
      this.#calls.delete(frame.call);
      active.call.fail(error);
      active.controller.abort(error);
    } else {
      active.call.take(frame);
    }
  }

  #start(frame: Extract<Frame, { kind: "open" }>): void {
    const call = new CallEnd(this.#endpoint, frame.call);
    const controller = new AbortController();
    this.#calls.set(call.id, { call, controller });
    this.#handle(frame, call, controller.signal).then(
      () => this.#finish(call),
      (error: unknown) => this.#finish(call, error),
    );
  }

  async #handle(
    { path, metadata }: Extract<Frame, { kind: "open" }>,
    call: CallEnd,
    signal: AbortSignal,
  ): Promise<void> {
    const route = this.#options.routeOf(path);
    if (route === undefined) throw new OperationalError("unimplemented", `No method ${path}`);
    const origin = admit(route.method, this.#peer, metadata, this.#options);
    const { caller, remoteAddress, forwardedBy } = origin;
    const active = this.#calls.get(call.id);
    if (active && route.method.kind !== "unary") {
      active.checkRevoked = () =>
        revocationError(route.method, this.#peer, metadata, this.#options);
    }
    await run(route, call, { caller, remoteAddress, forwardedBy, metadata, signal });
  }

  #finish(call: CallEnd, error?: unknown): void {
    const wasActive = this.#calls.delete(call.id);
    if (error !== undefined && !(error instanceof OperationalError)) {
      // Handlers may only throw OperationalError. Anything else is a bug.
      this.#endpoint.process.sim.fail(error);
    }
    if (!wasActive) return;
    const failed = error !== undefined;
    this.#endpoint.send({
      kind: "status",
      call: call.id,
      ...(failed ? { code: errorCodeOf(error), reason: reasonOf(error) } : {}),
      message: failed ? messageOf(error) : "",
    });
  }
}

async function run({ method, handler }: Route, call: CallEnd, context: CallContext): Promise<void> {
  // The casts are safe: `serve` checked that the handler matches the method kind.
  switch (method.kind) {
    case "unary": {
      const request = await readRequest(method, call);
      const response = await (handler as UnaryHandler<unknown, unknown>)(request, context);
      await call.outgoing.send(method.response.encode(response));
      return;
    }
    case "serverStream": {
      const request = await readRequest(method, call);
      const responses = (handler as ServerStreamHandler<unknown, unknown>)(request, context);
      await forward(responses, method, call);
      return;
    }
    case "clientStream": {
      const requests = requestsOf(method, call);
      const response = await (handler as ClientStreamHandler<unknown, unknown>)(requests, context);
      await call.outgoing.send(method.response.encode(response));
      return;
    }
  }
}

async function readRequest(method: Method<unknown, unknown>, call: CallEnd): Promise<unknown> {
  const bytes = await call.incoming.next();
  if (bytes === undefined) throw new OperationalError("internal", "The caller sent no request");
  return method.request.decode(bytes);
}

async function forward(
  responses: AsyncIterable<unknown>,
  method: Method<unknown, unknown>,
  call: CallEnd,
): Promise<void> {
  // Awaiting `send` applies backpressure. If it throws, the loop closes the iterator.
  for await (const response of responses)
    await call.outgoing.send(method.response.encode(response));
}

async function* requestsOf(
  method: Method<unknown, unknown>,
  call: CallEnd,
): AsyncGenerator<unknown, void, void> {
  for (;;) {
    const bytes = await call.incoming.next();
    if (bytes === undefined) return;
    yield method.request.decode(bytes);
  }
}
