import grpc from "@grpc/grpc-js";
import { OperationalError } from "../../base/errors.ts";
import { UNSUPPORTED } from "../multiplex/multiplex-channel.ts";
import { MultiplexClient } from "../multiplex/multiplex-client.ts";
import { MULTIPLEX_PATH } from "../multiplex/protocol.ts";
import { asBuffer } from "../../wire/runtime.ts";

/** The multiplexed stream of one gRPC client. It opens on first use, and again after a failure. */
export class MultiplexedStream {
  readonly #client: grpc.Client;
  #open: { readonly call: grpc.Call; readonly multiplexer: MultiplexClient } | undefined;
  #isUnsupported = false;

  constructor(client: grpc.Client) {
    this.#client = client;
  }

  get multiplexer(): MultiplexClient | undefined {
    if (!this.#open && !this.#isUnsupported) this.#connect();
    return this.#open?.multiplexer;
  }

  close(): void {
    this.#open?.call.cancel();
  }

  #connect(): void {
    const call = this.#client.makeBidiStreamRequest(MULTIPLEX_PATH, asBuffer, asBuffer);
    const multiplexer = new MultiplexClient((bytes, onWritten) => call.write(bytes, onWritten));
    const open = (this.#open = { call, multiplexer });
    const end = (error: Error): void => {
      if (this.#open === open) this.#open = undefined;
      multiplexer.onEnd(error);
    };
    call.once("metadata", () => multiplexer.onHeaders());
    call.on("data", (bytes: Buffer) => {
      try {
        multiplexer.onMessage(bytes);
      } catch (error) {
        end(error as Error); // The codec throws only errors.
        call.cancel();
      }
    });
    let failure: Error | undefined;
    call.on("error", (error: grpc.ServiceError) => {
      this.#isUnsupported ||= error.code === grpc.status.UNIMPLEMENTED;
      failure = this.#isUnsupported ? UNSUPPORTED : error;
    });
    // Follows the error, and any responses that were still buffered.
    call.on("end", () =>
      end(failure ?? new OperationalError("unavailable", "The peer ended the multiplexed stream")),
    );
  }
}
