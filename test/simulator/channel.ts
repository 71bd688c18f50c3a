import { OperationalError } from "../../src/base/errors.ts";
import type {
  CallOptions,
  Channel,
  ClientStream,
  ClientStreamMethod,
  Method,
  ServerStreamMethod,
  UnaryMethod,
} from "../../src/system/rpc.ts";
import type { Clock } from "../../src/system/clock.ts";
import { CallEnd, cancelledBy } from "./call.ts";
import type { Endpoint, Frame } from "./connection.ts";

// The same gRPC settings as in src/rpc. Source of the factor: gRPC connection backoff.
const FIRST_BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 1000;
const BACKOFF_FACTOR = 1.6;

/** A simulated channel to one peer. It connects on the first call. */
export class SimChannel implements Channel {
  readonly #connect: () => Promise<Endpoint>;
  readonly #clock: Clock;
  /** End of the backoff after a failed connection attempt. */
  #retryAtMs = 0;
  #backoffMs = FIRST_BACKOFF_MS;
  #lastError: unknown;
  #connecting: Promise<Endpoint> | undefined;
  readonly #calls = new Map<number, CallEnd>();
  #lastCall = 0;
  #closed = false;

  constructor(clock: Clock, connect: () => Promise<Endpoint>) {
    this.#clock = clock;
    this.#connect = connect;
  }

  async unary<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    return this.#withCall(method, options, async (call) => {
      await call.outgoing.send(method.request.encode(request));
      call.endpoint.send({ kind: "end", call: call.id });
      return readResponse(call, method);
    });
  }

  async *serverStream<Request, Response>(
    method: ServerStreamMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): AsyncIterable<Response> {
    const { call, release } = await this.#open(method, options);
    try {
      await call.outgoing.send(method.request.encode(request));
      call.endpoint.send({ kind: "end", call: call.id });
      for (;;) {
        const bytes = await call.incoming.next();
        if (bytes === undefined) return;
        yield method.response.decode(bytes);
      }
    } finally {
      release();
    }
  }

  clientStream<Request, Response>(
    method: ClientStreamMethod<Request, Response>,
    options: CallOptions,
  ): ClientStream<Request, Response> {
    const opening = this.#open(method, options);
    opening.catch(() => undefined); // `send` and `finish` report the error.
    return {
      send: async (request) => {
        const { call } = await opening;
        await call.outgoing.send(method.request.encode(request));
      },
      finish: async () => {
        const { call, release } = await opening;
        try {
          call.endpoint.send({ kind: "end", call: call.id });
          return await readResponse(call, method);
        } finally {
          release();
        }
      },
    };
  }

  close(): void {
    this.#closed = true;
    const error = new OperationalError("cancelled", "The channel was closed");
    for (const call of this.#calls.values()) call.fail(error);
    this.#connecting?.then(
      (endpoint) => endpoint.close(error),
      () => undefined,
    );
  }

  async #withCall<T>(
    method: { readonly path: string },
    options: CallOptions,
    work: (call: CallEnd) => Promise<T>,
  ): Promise<T> {
    const { call, release } = await this.#open(method, options);
    try {
      return await work(call);
    } finally {
      release();
    }
  }

  /** Starts a call. `release` ends it and cancels the handler if that is still running. */
  async #open(
    method: { readonly path: string },
    { signal, metadata = {} }: CallOptions,
  ): Promise<{ readonly call: CallEnd; readonly release: () => void }> {
    const endpoint = await this.#ensureConnected(signal);
    const call = new CallEnd(endpoint, ++this.#lastCall);
    this.#calls.set(call.id, call);
    endpoint.send({ kind: "open", call: call.id, path: method.path, metadata });

    const onAbort = (): void => {
      call.fail(cancelledBy(signal));
      release();
    };
    signal.addEventListener("abort", onAbort, { once: true });
    const release = (): void => {
      signal.removeEventListener("abort", onAbort);
      // A call that is still in the map has not been finished by the server.
      if (this.#calls.delete(call.id)) endpoint.send({ kind: "cancel", call: call.id });
    };
    return { call, release };
  }

  /** Returns the open connection, reconnecting if necessary. */
  async #ensureConnected(signal: AbortSignal): Promise<Endpoint> {
    if (this.#closed) throw new OperationalError("cancelled", "The channel was closed");
    if (signal.aborted) throw cancelledBy(signal);
    this.#connecting ??= this.#tryConnect();
    const connecting = this.#connecting;
    const dropConnection = (): void => {
      if (this.#connecting === connecting) this.#connecting = undefined;
    };
    connecting.catch(dropConnection);
    const endpoint = await untilAborted(connecting, signal);
    if (endpoint.isOpen) return endpoint;
    dropConnection();
    return this.#ensureConnected(signal);
  }

  /** Connects. Like gRPC, fails fast during the backoff after a failed attempt. */
  async #tryConnect(): Promise<Endpoint> {
    try {
      if (this.#clock.monotonicMs() < this.#retryAtMs) throw this.#lastError as Error;
      const endpoint = await this.#connect();
      this.#backoffMs = FIRST_BACKOFF_MS;
      return this.#adopt(endpoint);
    } catch (error) {
      if (error !== this.#lastError) {
        this.#lastError = error;
        this.#retryAtMs = this.#clock.monotonicMs() + this.#backoffMs;
        this.#backoffMs = Math.min(this.#backoffMs * BACKOFF_FACTOR, MAX_BACKOFF_MS);
      }
      throw error;
    }
  }

  #adopt(endpoint: Endpoint): Endpoint {
    endpoint.listener = {
      onFrame: (frame) => this.#onFrame(frame),
      onClose: (error) => {
        for (const call of this.#calls.values()) call.fail(error);
        this.#calls.clear();
      },
    };
    return endpoint;
  }

  #onFrame(frame: Frame): void {
    const call = this.#calls.get(frame.call);
    if (frame.kind === "status") this.#calls.delete(frame.call);
    call?.take(frame);
  }
}

/** Reads the response of a unary or client-streaming call. */
async function readResponse<Response>(
  call: CallEnd,
  { path, response }: Pick<Method<never, Response>, "path" | "response">,
): Promise<Response> {
  const bytes = await call.incoming.next();
  if (bytes === undefined) throw new OperationalError("internal", `${path} sent no response`);
  // The status comes after the message, and may be a failure.
  await call.incoming.next();
  return response.decode(bytes);
}

function untilAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(cancelledBy(signal));
    signal.addEventListener("abort", onAbort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
  });
}
