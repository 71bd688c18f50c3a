import type { ExecutionContext } from "ava";
import type { NodeCredentials } from "../../../src/rpc/credentials.ts";
import { grpcTransport } from "../../../src/rpc/rpc-transport.ts";
import type { Channel } from "../../../src/system/rpc.ts";

/** Dials as a daemon does, with multiplexing. */
export function dialMultiplexed(
  t: ExecutionContext,
  from: NodeCredentials | (() => NodeCredentials),
  address: string,
): Channel {
  const channel = grpcTransport
    .dialer(typeof from === "function" ? from : () => from)
    .certified(address);
  t.teardown(() => channel.close());
  return channel;
}
