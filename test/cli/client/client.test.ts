import { createServer } from "node:http";
import { mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { EngineClient } from "../../../src/cli/client/client.ts";

/** Starts a daemon that drops each connection on its second request. */
async function connectionDroppingDaemon(): Promise<
  AsyncDisposable & { readonly path: string; readonly requests: readonly string[] }
> {
  const folder = mkdtempSync(join(tmpdir(), "skein-client-"));
  const path = join(folder, "daemon.sock");
  const usedSockets = new WeakSet();
  const requests: string[] = [];
  const server = createServer((incoming, outgoing) => {
    if (usedSockets.has(incoming.socket)) {
      incoming.socket.destroy();
      return;
    }
    usedSockets.add(incoming.socket);
    requests.push(`${incoming.method ?? ""} ${incoming.url ?? ""}`);
    incoming.resume();
    outgoing.writeHead(200, { "Api-Version": "1.51" }).end("{}");
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  return {
    path,
    requests,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
      rmSync(folder, { recursive: true });
    },
  };
}

test("EngineClient: requests succeed when the daemon closes reused connections", async (t) => {
  await using daemon = await connectionDroppingDaemon();
  const client = new EngineClient(
    { kind: "unix", path: daemon.path, text: `unix://${daemon.path}` },
    new AbortController().signal,
  );
  await client.get("/services");
  await client.get("/nodes");
  await client.post("/services/create", {});
  await client.delete("/services/x");
  client.close();

  t.deepEqual(daemon.requests, [
    "HEAD /_ping",
    "GET /v1.51/services",
    "GET /v1.51/nodes",
    "POST /v1.51/services/create",
    "DELETE /v1.51/services/x",
  ]);
});

test("EngineClient: only a write that loses its connection may have been applied", async (t) => {
  const server = createServer(({ method, socket }, outgoing) => {
    if (method === "HEAD") outgoing.writeHead(200, { "Api-Version": "1.51" }).end();
    else socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const address = { kind: "tcp", hostname: "127.0.0.1", port, text: "tcp://m1" } as const;
  const client = new EngineClient(address, new AbortController().signal);
  t.teardown(() => client.close());

  const message = /was lost.*\nThe change may have been applied.*"skein service ls"/;
  await t.throwsAsync(client.post("/services/create", {}), { message });
  await t.throwsAsync(client.delete("/services/x"), { message });
  await t.throwsAsync(client.get("/services"), { message: /was lost\. Did skeind stop\?$/ });
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  await t.throwsAsync(client.post("/services/create", {}), {
    message: /^Cannot connect .* running\?$/,
  });
});

test("EngineClient: open streams block neither requests nor further streams", async (t) => {
  const server = createServer(({ url = "" }, outgoing) => {
    if (url.endsWith("/logs")) outgoing.write("line");
    else outgoing.end("{}");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const address = { kind: "tcp", hostname: "127.0.0.1", port, text: "test" } as const;
  const client = new EngineClient(address, AbortSignal.timeout(30_000));
  t.teardown(() => {
    client.close();
    server.close();
  });

  await Promise.all(Array.from({ length: 30 }, () => client.stream("/logs").next()));

  t.deepEqual(await client.get("/nodes"), {});
});
