import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type grpc from "@grpc/grpc-js";
import { assert } from "../../base/assert.ts";

type StreamHandler = (
  interceptors: unknown,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
) => void;

/** Passes each new HTTP/2 stream to `intercept` before grpc-js. The last one added runs first. */
export function interceptStreams(
  server: grpc.Server,
  intercept: (
    stream: ServerHttp2Stream,
    path: string | undefined,
    next: () => void,
    headers: IncomingHttpHeaders,
  ) => void,
): void {
  // Private API; the assertion detects changes in grpc-js.
  const internals = server as unknown as { _streamHandler: StreamHandler };
  const handle = internals._streamHandler;
  assert(typeof handle === "function", "grpc-js no longer has _streamHandler");
  internals._streamHandler = (interceptors, stream, headers) =>
    intercept(
      stream,
      headers[":path"],
      () => handle.call(server, interceptors, stream, headers),
      headers,
    );
}

/** Listener for stream errors. "close" follows, and ends the call. */
export function ignoreError(): void {
  return undefined;
}

/**
 * Ignores calls that were cancelled before the server saw them. For an unknown method or content
 * type, grpc-js would write to the closed stream and throw an uncaught exception.
 * The same crash at another call site: https://github.com/grpc/grpc-node/issues/1871
 */
export function ignoreEndedStreams(server: grpc.Server): void {
  interceptStreams(server, (stream, _path, next) => {
    stream.on("error", ignoreError);
    if (!stream.destroyed) next();
  });
}
