import { OperationalError } from "../../base/errors.ts";
import type { CallOptions, Channel, Method } from "../../system/rpc.ts";
import { NO_ENTRIES } from "../../wire/runtime.ts";
import type { MultiplexClient, MultiplexedCall } from "./multiplex-client.ts";
import { AGENT_PATHS, CHUNK_BYTES } from "./protocol.ts";

/** Ends the calls of a stream that the server does not support. No handler has seen them. */
export const UNSUPPORTED = new OperationalError("unimplemented", "The peer cannot multiplex calls");

export interface MultiplexPeer {
  /** Opens the stream on first use. Returns undefined if the peer cannot multiplex calls. */
  multiplexer(): MultiplexClient | undefined;
  /** Cancels the call when `signal` aborts. Returns a function that unsubscribes. */
  watch(call: Pick<MultiplexedCall, "cancel">, signal: AbortSignal): () => void;
  errorOf(error: unknown, signal: AbortSignal): Error;
}

/** Sends the calls in `AGENT_PATHS` over one stream, and all others through `plain`. */
export function multiplexChannel(plain: Channel, peer: MultiplexPeer): Channel {
  const start = <Request>(
    method: Method<Request, unknown>,
    request: Request,
    { metadata = NO_ENTRIES, signal }: CallOptions,
  ): MultiplexedCall | undefined => {
    if (!AGENT_PATHS.has(method.path) || signal.aborted) return undefined;
    const bytes = method.request.encode(request);
    if (bytes.length > CHUNK_BYTES) return undefined;
    return peer.multiplexer()?.start({ path: method.path, metadata, request: bytes });
  };
  return {
    async unary(method, request, options) {
      const call = start(method, request, options);
      if (!call) return plain.unary(method, request, options);
      const release = peer.watch(call, options.signal);
      try {
        const bytes = await call.read();
        if (bytes) return method.response.decode(bytes);
        throw new OperationalError("internal", `${method.path} ended without a response`);
      } catch (error) {
        if (error !== UNSUPPORTED) throw peer.errorOf(error, options.signal);
      } finally {
        release();
      }
      return plain.unary(method, request, options);
    },
    async *serverStream(method, request, options) {
      const call = start(method, request, options);
      if (call) {
        const release = peer.watch(call, options.signal);
        try {
          for (let bytes; (bytes = await call.read());) yield method.response.decode(bytes);
          return;
        } catch (error) {
          if (error !== UNSUPPORTED) throw peer.errorOf(error, options.signal);
        } finally {
          call.cancel();
          release();
        }
      }
      yield* plain.serverStream(method, request, options);
    },
    clientStream: (method, options) => plain.clientStream(method, options),
    close: () => plain.close(),
  };
}
