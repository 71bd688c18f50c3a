import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { ExecutionContext } from "ava";

/** Serves until the test ends, and returns `host:port`. */
export async function listen(
  t: ExecutionContext,
  served: RequestListener | Server,
): Promise<string> {
  const server = typeof served === "function" ? createServer(served) : served;
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
