import { connect, type Socket, type TcpSocketConnectOpts } from "node:net";
import { Http2SubchannelConnector } from "@grpc/grpc-js/build/src/transport.js";
import { assert } from "../../base/assert.ts";

/**
 * Limit for the TCP connection. The kernel would retry for two minutes, at growing intervals: a
 * peer that returned would be found up to a minute late.
 */
const TCP_CONNECT_MS = 3000;
/** How long a peer may be silent during the TLS and HTTP/2 handshakes. */
const HANDSHAKE_IDLE_MS = 10_000;
/**
 * Finds a peer that vanished while a stream was silent: ten probes after 10 s. Unlike HTTP/2 pings,
 * these are not counted by Docker's managers.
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
    options: object,
  ) => Promise<unknown>;
}

/**
 * Ends connection attempts of grpc-js that get no answer, and those of channels that are closed.
 * grpc-js itself has no timeout for them: a peer that accepts the connection and then stays silent
 * would block the channel permanently, and each closed channel would leave its socket open.
 */
export function limitConnecting(): void {
  // Inside of grpc-js, checked here: its types call these members private.
  const internals = Http2SubchannelConnector.prototype as unknown as Connector;
  const { connect: connectSession, tcpConnect } = internals;
  assert(typeof tcpConnect === "function", "grpc-js opens its connections in another way");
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
        .then(resolve, reject);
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
    socket.on("error", reject); // Stays: an error without a listener would end the process.
  });
  return { socket, opened };
}
