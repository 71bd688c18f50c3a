import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { admit, anonymousAt, type Entrance } from "../../api/access/admit.ts";
import { parseListenAddress } from "../../api/http/listen.ts";
import { writeError, writeResponse } from "../../api/http/write-response.ts";
import { PROBES, type NodeMonitor } from "../../api/swarm/monitoring.ts";
import { OperationalError, messageOf } from "../../base/errors.ts";
import type { Log } from "../../system/log.ts";

/** Clients are anonymous and must not use up the daemon's file descriptors. */
const MAX_CONNECTIONS = 64;
const TIMEOUT_MS = 10_000;

/** Serves metrics and health checks on `host:port`, and nothing else of the API. */
export async function serveMetrics(
  address: string,
  monitor: NodeMonitor,
  log: Log,
): Promise<Server> {
  const entrance: Entrance = {
    name: "metrics",
    identify: ({ socket }) => anonymousAt(socket),
    log,
  };
  const server = createServer({ requestTimeout: TIMEOUT_MS }, (request, response) => {
    respond(monitor, entrance, request, response).catch((error: unknown) => {
      log.error("a request failed for an unexpected reason", { path: request.url, error });
      response.destroy();
    });
  });
  server.maxConnections = MAX_CONNECTIONS;
  // Pipelining would let one connection queue any number of scrapes.
  server.maxRequestsPerSocket = 1;
  server.timeout = TIMEOUT_MS;
  try {
    await once(server.listen(parseListenAddress(`tcp://${address}`, true)), "listening");
  } catch (error) {
    const text = `Cannot listen on --metrics-addr ${address}: ${messageOf(error)}`;
    throw new OperationalError("failedPrecondition", text);
  }
  server.on("error", (error) => log.warn("metrics server failed to accept", { address, error }));
  log.info("metrics listening", { address });
  return server;
}

async function respond(
  monitor: NodeMonitor,
  entrance: Entrance,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  admit(request, "read metrics", entrance);
  const { method, url = "" } = request;
  const [path = "", query] = url.split("?");
  const probe = method === "GET" || method === "HEAD" ? PROBES.get(path) : undefined;
  if (!probe) {
    writeError(response, 404, `page not found: this port serves ${[...PROBES.keys()].join(", ")}`);
    return;
  }
  const controller = new AbortController();
  response.on("close", () => controller.abort());
  const { signal } = controller;
  await writeResponse(response, await probe(monitor, new URLSearchParams(query), signal), signal);
}
