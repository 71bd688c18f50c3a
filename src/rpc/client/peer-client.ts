import { setMaxListeners } from "node:events";
import type grpc from "@grpc/grpc-js";
import { OperationalError } from "../../base/errors.ts";
import type { MultiplexClient } from "../multiplex/multiplex-client.ts";
import { errorOfStatus } from "./failures.ts";
import { MultiplexedStream } from "./multiplexed-stream.ts";

export interface Connector {
  /** Must return the same object until the credentials change. */
  readonly credentials: () => grpc.ChannelCredentials;
  readonly connect: (credentials: grpc.ChannelCredentials) => grpc.Client;
}

interface Call {
  cancel(): void;
}

interface Connection {
  readonly credentials: grpc.ChannelCredentials;
  readonly client: grpc.Client;
  readonly multiplexed: MultiplexedStream;
  readonly calls: Set<Call>;
}

/**
 * gRPC client for one peer. Opens a new connection when the credentials change, because gRPC would
 * reconnect with the old certificate, which may be expired or untrusted. In-flight calls stay on
 * the old connection.
 */
export class PeerClient {
  readonly address: string;
  readonly #connector: Connector;
  #connection: Connection;
  /** Connections with old credentials that still have open calls. */
  readonly #draining = new Set<Connection>();
  #isClosed = false;

  constructor(connector: Connector, address: string) {
    this.#connector = connector;
    this.address = address;
    this.#connection = this.#connect(connector.credentials());
  }

  /** Check before each call: a closed gRPC client throws synchronously. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Client for the next call. Pass that call to `watch` before any await. */
  get client(): grpc.Client {
    return this.#current().client;
  }

  /** Like `client`, for multiplexed calls. */
  multiplexer(): MultiplexClient | undefined {
    return this.#isClosed ? undefined : this.#current().multiplexed.multiplexer;
  }

  #current(): Connection {
    const credentials = this.#connector.credentials();
    if (credentials !== this.#connection.credentials) {
      const previous = this.#connection;
      this.#connection = this.#connect(credentials);
      if (previous.calls.size > 0) this.#draining.add(previous);
      else disconnect(previous);
    }
    return this.#connection;
  }

  /** Cancels the call when `signal` aborts or this client closes. Returns a cleanup function. */
  watch(call: Call, signal: AbortSignal): () => void {
    const connection = this.#connection;
    const cancel = (): void => call.cancel();
    setMaxListeners(0, signal); // Many calls may share one signal.
    if (signal.aborted) cancel();
    else signal.addEventListener("abort", cancel, { once: true });
    connection.calls.add(call);
    return () => {
      signal.removeEventListener("abort", cancel);
      connection.calls.delete(call);
      if (connection.calls.size === 0 && this.#draining.delete(connection)) disconnect(connection);
    };
  }

  errorOf(error: unknown, signal: AbortSignal): OperationalError {
    const failure = errorOfStatus(error, this.address, signal);
    return this.#isClosed && failure.code === "cancelled" && !signal.aborted
      ? closedError()
      : failure;
  }

  /** Cancels all calls and closes all connections. */
  close(): void {
    this.#isClosed = true;
    const connections = [this.#connection, ...this.#draining];
    this.#draining.clear();
    for (const connection of connections) {
      try {
        for (const call of connection.calls) call.cancel();
      } finally {
        disconnect(connection);
      }
    }
  }

  #connect(credentials: grpc.ChannelCredentials): Connection {
    const client = this.#connector.connect(credentials);
    return { credentials, client, multiplexed: new MultiplexedStream(client), calls: new Set() };
  }
}

function disconnect({ multiplexed, client }: Connection): void {
  multiplexed.close();
  client.close();
}

export function closedError(): OperationalError {
  return new OperationalError("cancelled", "The channel was closed");
}
