import type { Http2Session } from "node:http2";
import { connect, type Socket, type TcpSocketConnectOpts } from "node:net";
import { Http2SubchannelConnector } from "@grpc/grpc-js/build/src/transport.js";
import { assert } from "../../base/assert.ts";
import { paceWindow } from "../pace-window.ts";

/**
 * The kernel would retry for two minutes with backoff, and notice a recovered peer up to a minute
 * late.
 */
const TCP_CONNECT_MS = 3000;
/** Idle timeout for the TLS and HTTP/2 handshakes. */
const HANDSHAKE_IDLE_MS = 10_000;
/**
 * Detects dead peers on idle streams: ten probes after 10 s. Docker's managers limit HTTP/2 pings,
 * but not TCP probes.
 */
const TCP_KEEPALIVE_MS = 10_000;

/** The parts of grpc-js that are used here. */
interface SecureConnector {
  destroy: () => void;
}
interface Connector {
  tcpConnect: (address: TcpSocketConnectOpts) => Promise<Socket>;
  connect: (
    this: Connector,
    address: TcpSocketConnectOpts,
    secureConnector: SecureConnector,
    options: { readonly "grpc-node.flow_control_window"?: number },
  ) => Promise<{ readonly session: Http2Session }>;
}

/**
 * Patches grpc-js to abort connection attempts on timeout or channel close. Otherwise a peer that
 * accepts but never responds blocks the channel permanently, and closed channels leak sockets.
 * Upstream: https://github.com/grpc/grpc-node/issues/2785
 * It also paces connections with a wide window, whose session grpc-js exposes nowhere else.
 */
export function limitConnecting(): void {
  // Private API; the assertion detects changes in grpc-js.
  const internals = Http2SubchannelConnector.prototype as unknown as Connector;
  const { connect: connectSession, tcpConnect } = internals;
  assert(typeof tcpConnect === "function", "grpc-js no longer has tcpConnect");
  internals.connect = function (address, secureConnector, options) {
    return new Promise((resolve, reject) => {
      const { destroy } = secureConnector;
      const { socket, opened } = openSocket(address);
      let reason = "The connection was closed during the handshake";
      const abort = (message: string): void => {
        reason = message;
        socket.destroy();
      };
      const onTimeout = (): void => abort("connect ETIMEDOUT");
      // grpc-js does not notice when a socket closes during the TLS handshake.
      const onClose = (): void => {
        settle();
        reject(new Error(reason));
      };
      const settle = (): void => {
        socket.setTimeout(0).off("timeout", onTimeout).off("close", onClose);
        secureConnector.destroy = destroy;
      };
      socket.on("timeout", onTimeout).on("close", onClose);
      // Called when the channel is closed.
      secureConnector.destroy = () => {
        abort("The channel was closed");
        destroy.call(secureConnector);
      };
      const attempt = Object.create(this) as Connector;
      attempt.tcpConnect = () => opened;
      connectSession
        .call(attempt, address, secureConnector, options)
        .finally(settle)
        .then((transport) => {
          const maxBytes = options["grpc-node.flow_control_window"];
          if (maxBytes !== undefined) paceWindow(transport.session, maxBytes);
          resolve(transport);
        }, reject);
    });
  };
}

function openSocket(address: TcpSocketConnectOpts): {
  readonly socket: Socket;
  readonly opened: Promise<Socket>;
} {
  const socket = connect({ ...address, keepAlive: true, keepAliveInitialDelay: TCP_KEEPALIVE_MS });
  socket.setTimeout(TCP_CONNECT_MS);
  const opened = new Promise<Socket>((resolve, reject) => {
    socket.once("connect", () => {
      socket.setTimeout(HANDSHAKE_IDLE_MS);
      resolve(socket);
    });
    socket.on("error", reject); // Never removed: an unhandled error would crash the process.
  });
  return { socket, opened };
}
