import { OperationalError } from "../../base/errors.ts";
import type {
  CallOptions,
  Channel,
  ClientStream,
  ClientStreamMethod,
  ServerStreamMethod,
  UnaryMethod,
} from "../../system/rpc.ts";

/**
 * A channel to the leader. Calls interrupted by the loss of the leader fail with an explicit error.
 */
export class LeaderChannel implements Channel {
  readonly #address: string;
  readonly #channel: Channel;
  #isLost = false;

  constructor(address: string, channel: Channel) {
    this.#address = address;
    this.#channel = channel;
  }

  async unary<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    return this.#withErrorMapping(options, () => this.#channel.unary(method, request, options));
  }

  async *serverStream<Request, Response>(
    method: ServerStreamMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): AsyncIterable<Response> {
    try {
      yield* this.#channel.serverStream(method, request, options);
    } catch (error) {
      throw this.#mapError(error, options);
    }
  }

  clientStream<Request, Response>(
    method: ClientStreamMethod<Request, Response>,
    options: CallOptions,
  ): ClientStream<Request, Response> {
    const stream = this.#channel.clientStream(method, options);
    return {
      send: (request) => this.#withErrorMapping(options, () => stream.send(request)),
      finish: () => this.#withErrorMapping(options, () => stream.finish()),
    };
  }

  close(): void {
    this.#channel.close();
  }

  /** Closes the channel because its manager no longer leads. */
  closeAsLost(): void {
    this.#isLost = true;
    this.close();
  }

  async #withErrorMapping<T>(options: CallOptions, call: () => Promise<T>): Promise<T> {
    try {
      return await call();
    } catch (error) {
      throw this.#mapError(error, options);
    }
  }

  #mapError(error: unknown, { signal }: CallOptions): unknown {
    if (!this.#isLost || signal.aborted) return error;
    return new OperationalError(
      "unavailable",
      `The leader at ${this.#address} was lost before it answered: the call may still have taken effect`,
      { cause: error },
    );
  }
}
