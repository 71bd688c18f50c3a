import {
  connect,
  constants,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
} from "node:http2";
import type { SecureContext } from "node:tls";
import grpc from "@grpc/grpc-js";
import { OperationalError, REASON_HEADER, parseReason } from "../../src/base/errors.ts";
import { codeOfStatus } from "../../src/rpc/status.ts";
import { Wake } from "../../src/system/async/wake.ts";
import type { CallOptions, Channel, Metadata, Method } from "../../src/system/rpc.ts";

/** A compression flag and the message length. Source: gRPC over HTTP/2. */
const PREFIX_BYTES = 5;
const HEADERS = { ":method": "POST", "content-type": "application/grpc", te: "trailers" };

let connectionCount = 0;

export function openConnection(address: string, secureContext: SecureContext): ClientHttp2Session {
  // Each worker address may have only 256 handshakes in progress.
  const localAddress = address.replace(/\d+:\d+$/, String(100 + (connectionCount++ % 100)));
  const options = { localAddress, secureContext, rejectUnauthorized: false };
  const session = connect(`https://${address}`, options);
  session.on("error", () => undefined); // Every open call reports it.
  return session;
}

/** gRPC directly on node:http2. Thousands of grpc-js clients would take the managers' CPU time. */
export function lightChannel(session: ClientHttp2Session, metadata: Metadata = {}): Channel {
  const call = <Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    { signal }: CallOptions,
  ): AsyncGenerator<Response> => {
    if (session.closed || session.destroyed || signal.aborted) throw errorOf({});
    const stream = session.request({ ":path": method.path, ...HEADERS, ...metadata });
    const frame = Buffer.concat([Buffer.alloc(PREFIX_BYTES), method.request.encode(request)]);
    frame.writeUInt32BE(frame.length - PREFIX_BYTES, 1);
    stream.end(frame);
    return readMessages(stream, method, signal);
  };
  return {
    serverStream: call,
    async unary(method, request, options) {
      const responses = [];
      for await (const response of call(method, request, options)) responses.push(response);
      return responses[0]!;
    },
    clientStream() {
      throw new OperationalError("unimplemented", "Simulated agents open no client streams");
    },
    close: () => session.destroy(),
  };
}

async function* readMessages<Request, Response>(
  stream: ClientHttp2Stream,
  method: Method<Request, Response>,
  signal: AbortSignal,
): AsyncGenerator<Response> {
  const wake = new Wake();
  const onAbort = (): void => wake.set();
  let unread: Buffer = Buffer.alloc(0);
  let headers: IncomingHttpHeaders = {};
  stream.on("response", (received) => (headers = received));
  stream.on("trailers", (received: IncomingHttpHeaders) => (headers = received));
  stream.on("error", onAbort).on("close", onAbort);
  stream.on("data", (chunk: Buffer) => {
    unread = unread.length === 0 ? chunk : Buffer.concat([unread, chunk]);
    wake.set();
  });
  signal.addEventListener("abort", onAbort);
  try {
    while (!signal.aborted) {
      const end = unread.length < PREFIX_BYTES ? Infinity : PREFIX_BYTES + unread.readUInt32BE(1);
      if (end <= unread.length) {
        const message = method.response.decode(unread.subarray(PREFIX_BYTES, end));
        unread = unread.subarray(end);
        yield message;
      } else if (stream.destroyed) break;
      else await wake.wait();
    }
    if (headers["grpc-status"] !== "0") throw errorOf(headers);
  } finally {
    signal.removeEventListener("abort", onAbort);
    if (!stream.destroyed) stream.close(constants.NGHTTP2_CANCEL);
  }
}

function errorOf(headers: IncomingHttpHeaders): OperationalError {
  const status = Object.values(grpc.status).find((each) => String(each) === headers["grpc-status"]);
  if (typeof status !== "number")
    return new OperationalError("unavailable", "The call was interrupted");
  const message = decodeURIComponent(String(headers["grpc-message"]));
  const reason = parseReason(headers[REASON_HEADER]);
  return new OperationalError(codeOfStatus(status), message, { reason });
}
