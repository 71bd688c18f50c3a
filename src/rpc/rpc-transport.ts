import type { Dialer, Route } from "../system/rpc.ts";
import type { NodeCredentials } from "./credentials.ts";
import { grpcDialer } from "./dialer.ts";
import { RpcServer, type RpcServerOptions } from "./server.ts";

export interface RpcListener {
  /** Ignores methods that are already registered. */
  addRoutes(routes: readonly Route[]): void;
  /** Applies to new connections. */
  setCredentials(credentials: NodeCredentials): void;
  /** Ends open streams whose callers are no longer authorized. */
  recheckCalls(): void;
  /** Stops accepting calls, drains briefly, then closes all connections. */
  close(): Promise<void>;
}

/** Transport between nodes: gRPC over mutual TLS, or a simulated network in tests. */
export interface RpcTransport {
  /** Listens on `host:port`. Throws `unavailable` if the port is in use. */
  listen(address: string, options: RpcServerOptions): Promise<RpcListener>;
  /** Reads `credentials` on every dial to pick up renewed certificates. */
  dialer(credentials: () => NodeCredentials): Dialer;
}

export const grpcTransport: RpcTransport = {
  listen: (address, options) => RpcServer.listen(address, options),
  dialer: (credentials) => grpcDialer(credentials, { multiplex: true }),
};
