import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { Host } from "../rig/host.ts";

/** Gives the host's engine a network plugin that is named after its scope and accepts every call. */
export async function servePlugin(host: Host, scope: "global" | "local"): Promise<Server> {
  const directory = host.enginePath("/run/docker/plugins");
  await mkdir(directory, { recursive: true });
  const body = JSON.stringify({ Implements: ["NetworkDriver"], Scope: scope });
  const server = createServer((_, response) => response.end(body));
  await once(server.listen(`${directory}/${scope}.sock`), "listening");
  return server;
}
