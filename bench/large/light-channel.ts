import {
  connect,
  constants,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
} from "node:http2";
import type { SecureContext } from "node:tls";
import { OperationalError, REASON_HEADER, parseReason } from "../../src/base/errors.ts";
import { multiplexChannel } from "../../src/rpc/multiplex/multiplex-channel.ts";
import { MultiplexClient } from "../../src/rpc/multiplex/multiplex-client.ts";
import { MULTIPLEX_PATH } from "../../src/rpc/multiplex/protocol.ts";
import { codeOfStatus } from "../../src/rpc/status.ts";
import type { Channel, Metadata } from "../../src/system/rpc.ts";

/** A compression flag and the message length. Source: gRPC over HTTP/2. */
const PREFIX_BYTES = 5;
const NO_LENGTH = Buffer.alloc(PREFIX_BYTES);
const NO_BYTES = Buffer.alloc(0);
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

/**
 * The real multiplexing client directly on node:http2. Thousands of grpc-js clients would take the
 * managers' CPU time.
 */
export function lightChannel(session: ClientHttp2Session, metadata: Metadata = {}): Channel {
  if (session.closed || session.destroyed) throw errorOf({});
  const stream = session.request({ ":path": MULTIPLEX_PATH, ...HEADERS, ...metadata });
  const client = new MultiplexClient((bytes, onWritten) => {
    const frame = Buffer.concat([NO_LENGTH, bytes]);
    frame.writeUInt32BE(bytes.length, 1);
    if (!stream.closed) stream.write(frame, onWritten);
  });
  readMessages(stream, client);
  const refuse = (): never => {
    throw errorOf({});
  };
  const close = (): void => stream.close(constants.NGHTTP2_CANCEL);
  return multiplexChannel(
    { unary: refuse, serverStream: refuse, clientStream: refuse, close },
    {
      multiplexer: () => (stream.closed ? undefined : client),
      watch(call, signal) {
        const cancel = (): void => call.cancel();
        signal.addEventListener("abort", cancel);
        return () => signal.removeEventListener("abort", cancel);
      },
      errorOf: (error) => error as Error,
    },
  );
}

function readMessages(stream: ClientHttp2Stream, client: MultiplexClient): void {
  let unread: Buffer = NO_BYTES;
  let headers: IncomingHttpHeaders = {};
  stream.on("response", (received) => {
    headers = received;
    client.onHeaders();
  });
  stream.on("trailers", (received: IncomingHttpHeaders) => (headers = received));
  stream.on("error", () => undefined); // "close" follows.
  stream.on("end", () => stream.close());
  stream.on("close", () => client.onEnd(errorOf(headers)));
  stream.on("data", (chunk: Buffer) => {
    unread = unread.length === 0 ? chunk : Buffer.concat([unread, chunk]);
    while (unread.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + unread.readUInt32BE(1);
      if (end > unread.length) break;
      client.onMessage(unread.subarray(PREFIX_BYTES, end));
      unread = end === unread.length ? NO_BYTES : unread.subarray(end);
    }
  });
}

/** Shared, because a lost leader fails every stream at once. */
const INTERRUPTED = new OperationalError("unavailable", "The call was interrupted");

function errorOf(headers: IncomingHttpHeaders): OperationalError {
  if (headers["grpc-status"] === undefined) return INTERRUPTED;
  const message = decodeURIComponent(String(headers["grpc-message"]));
  const reason = parseReason(headers[REASON_HEADER]);
  return new OperationalError(codeOfStatus(Number(headers["grpc-status"])), message, { reason });
}
