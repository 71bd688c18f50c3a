import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type grpc from "@grpc/grpc-js";
import { assert } from "../../base/assert.ts";

export type StreamHandler = (
  interceptors: unknown,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
) => void;

/**
 * Ignores calls that were cancelled before the server saw them. For an unknown method or content
 * type, grpc-js would write to the closed stream and throw an uncaught exception.
 */
export function ignoreEndedStreams(server: grpc.Server): void {
  // Private API; the assertion detects changes in grpc-js.
  const internals = server as unknown as { _streamHandler: StreamHandler };
  const handle = internals._streamHandler;
  assert(typeof handle === "function", "grpc-js no longer has _streamHandler");
  internals._streamHandler = function (interceptors, stream, headers) {
    stream.on("error", () => undefined); // "close" follows, and ends the call.
    if (!stream.destroyed) handle.call(this, interceptors, stream, headers);
  };
}
