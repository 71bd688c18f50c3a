import grpc from "@grpc/grpc-js";
import { CA_SERVER_NAME, MANAGER_SERVER_NAME } from "../security/roles.ts";
import type { Channel, Dialer } from "../system/rpc.ts";
import { separateBulkStreams, withWindow } from "./client/bulk-streams.ts";
import { callUnary, readStream, writeStream } from "./client/calls.ts";
import type { NodeCredentials } from "./credentials.ts";
import { PeerClient } from "./client/peer-client.ts";
import { multiplexChannel } from "./multiplex/multiplex-channel.ts";
import { BULK_WINDOW_BYTES } from "./windows.ts";

const OPTIONS: grpc.ClientOptions = {
  "grpc.max_receive_message_length": -1,
  "grpc.max_send_message_length": -1,
  "grpc.enable_channelz": 0,
  // Nodes connect directly and ignore proxy environment variables.
  "grpc.enable_http_proxy": 0,
  // A connection that hangs must not be shared with the channel that replaces it.
  "grpc.use_local_subchannel_pool": 1,
  // A short backoff keeps failover fast.
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 1000,
  "grpc.enable_retries": 0,
  "grpc.service_config_disable_resolution": 1,
  // Detects frozen peers, which TCP keepalive cannot. Docker's managers close a connection after
  // three pings less than 5 minutes apart without data in between. Source: gRPC for Go,
  // keepalive.EnforcementPolicy.
  "grpc.keepalive_time_ms": 310_000,
  "grpc.keepalive_timeout_ms": 10_000,
};

/** A connection for bulk streams is closed after this long without one. */
const BULK_IDLE_MS = 60_000;

/** Dials over TLS. Reads `credentials` on every call to pick up renewed certificates. */
export function grpcDialer(credentials: () => NodeCredentials, { multiplex = false } = {}): Dialer {
  const toChannelCredentials = credentialsCache();
  return {
    certified: (address, { isBulk = false } = {}) => {
      const current = (): grpc.ChannelCredentials => toChannelCredentials(credentials());
      const windowBytes = BULK_WINDOW_BYTES;
      const openBulk = (): Channel =>
        withWindow(open(address, current, MANAGER_SERVER_NAME, { windowBytes }), windowBytes);
      if (isBulk) return openBulk();
      const shared = open(address, current, MANAGER_SERVER_NAME, { multiplex });
      return separateBulkStreams(shared, openBulk);
    },
    anonymous: dialAnonymously,
  };
}

/** Dials a node of any role. Its certificate must name `nodeId`. */
export function dialNode(address: string, nodeId: string, credentials: NodeCredentials): Channel {
  const secure = credentialsCache()(credentials);
  return open(address, () => secure, nodeId);
}

/** Parses credentials only when they change, because parsing costs more than a handshake. */
function credentialsCache(): (credentials: NodeCredentials) => grpc.ChannelCredentials {
  let last: NodeCredentials | undefined;
  let secure: grpc.ChannelCredentials | undefined;
  return ({ root, certificate, key }) => {
    const isSame = last?.certificate === certificate && last.key === key && last.root === root;
    if (secure && isSame) return secure;
    last = { root, certificate, key };
    secure = grpc.credentials.createSsl(
      Buffer.from(root),
      Buffer.from(key),
      Buffer.from(certificate),
    );
    return secure;
  };
}

/** Dials without a client certificate. Without `root`, the server's certificate is not verified. */
export function dialAnonymously(address: string, root?: string): Channel {
  const secure =
    root === undefined
      ? grpc.credentials.createSsl(null, null, null, {
          checkServerIdentity: () => undefined,
          rejectUnauthorized: false,
        })
      : grpc.credentials.createSsl(Buffer.from(root));
  return open(address, () => secure, CA_SERVER_NAME);
}

function open(
  address: string,
  credentials: () => grpc.ChannelCredentials,
  serverName: string,
  { multiplex = false, windowBytes = 0 } = {},
): Channel {
  const options = {
    ...OPTIONS,
    ...(windowBytes > 0 && {
      "grpc-node.flow_control_window": windowBytes,
      "grpc.client_idle_timeout_ms": BULK_IDLE_MS,
    }),
    "grpc.ssl_target_name_override": serverName,
    "grpc.default_authority": serverName,
  };
  const connect = (current: grpc.ChannelCredentials): grpc.Client =>
    new grpc.Client(`dns:${address}`, current, options);
  const peer = new PeerClient({ credentials, connect }, address);
  const plain: Channel = {
    unary: (method, request, options) => callUnary(peer, method, request, options),
    serverStream: (method, request, options) => readStream(peer, method, request, options),
    clientStream: (method, options) => writeStream(peer, method, options),
    close: () => peer.close(),
  };
  return multiplex ? multiplexChannel(plain, peer) : plain;
}
