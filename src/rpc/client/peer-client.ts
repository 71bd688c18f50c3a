import { setMaxListeners } from "node:events";
import type grpc from "@grpc/grpc-js";
import { OperationalError } from "../../base/errors.ts";
import { errorOfStatus } from "./failures.ts";

/** What is shown to a peer, and how it is dialed with that. */
export interface Connector {
  /** The same object as long as nothing has changed. */
  readonly credentials: () => grpc.ChannelCredentials;
  readonly connect: (credentials: grpc.ChannelCredentials) => grpc.Client;
}

interface Call {
  cancel(): void;
}

/** A connection, made with the credentials of its time. */
interface Connection {
  readonly credentials: grpc.ChannelCredentials;
  readonly client: grpc.Client;
  readonly calls: Set<Call>;
}

/**
 * A way to one peer, for as long as it is open. Once credentials have been renewed new calls go over
 * another connection: whatever reconnects shows what it was made with, which a peer refuses when it
 * has expired or the cluster's root has changed. Calls under way stay where they are.
 */
export class PeerClient {
  readonly address: string;
  readonly #connector: Connector;
  #connection: Connection;
  /** Connections with calls that began before credentials were renewed. */
  readonly #draining = new Set<Connection>();
  #isClosed = false;

  constructor(connector: Connector, address: string) {
    this.#connector = connector;
    this.address = address;
    this.#connection = this.#connect(connector.credentials());
  }

  /** Whether calls must be refused: gRPC would throw an error of its own. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** What the next call is made with; it is to be watched at once. */
  get client(): grpc.Client {
    const credentials = this.#connector.credentials();
    if (credentials !== this.#connection.credentials) {
      const previous = this.#connection;
      this.#connection = this.#connect(credentials);
      if (previous.calls.size > 0) this.#draining.add(previous);
      else previous.client.close();
    }
    return this.#connection.client;
  }

  /** Cancels the call when `signal` aborts or the way is closed; gives what ends the watch. */
  watch(call: Call, signal: AbortSignal): () => void {
    const connection = this.#connection;
    const cancel = (): void => call.cancel();
    setMaxListeners(0, signal); // Any number of calls may share one.
    if (signal.aborted) cancel();
    else signal.addEventListener("abort", cancel, { once: true });
    connection.calls.add(call);
    return () => {
      signal.removeEventListener("abort", cancel);
      connection.calls.delete(call);
      if (connection.calls.size === 0 && this.#draining.delete(connection))
        connection.client.close();
    };
  }

  /** A call's failure as our error. */
  errorOf(error: unknown, signal: AbortSignal): OperationalError {
    const failure = errorOfStatus(error, this.address, signal);
    return this.#isClosed && failure.code === "cancelled" && !signal.aborted
      ? closedError()
      : failure;
  }

  /** Ends every call under way, and the connection. */
  close(): void {
    this.#isClosed = true;
    const connections = [this.#connection, ...this.#draining];
    this.#draining.clear();
    for (const { calls, client } of connections) {
      try {
        for (const call of calls) call.cancel();
      } finally {
        client.close();
      }
    }
  }

  #connect(credentials: grpc.ChannelCredentials): Connection {
    return { credentials, client: this.#connector.connect(credentials), calls: new Set() };
  }
}

export function closedError(): OperationalError {
  return new OperationalError("cancelled", "The channel was closed");
}
