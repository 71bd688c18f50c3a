import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test, { type ExecutionContext } from "ava";
import { EngineClient } from "../../../src/cli/client/client.ts";
import { takeSnapshot } from "../../../src/cli/client/snapshot.ts";

/** The daemon answers each request with its number, except for `/broken`. */
async function connect(t: ExecutionContext): Promise<EngineClient> {
  let count = 0;
  const server = createServer(({ method, url = "" }, response) => {
    if (url.endsWith("/broken")) response.statusCode = 500;
    response.end(method === "HEAD" ? "" : String(++count));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const address = { kind: "tcp", hostname: "127.0.0.1", port, text: "daemon" } as const;
  const client = new EngineClient(address, new AbortController().signal);
  t.teardown(() => {
    client.close();
    server.close();
  });
  return client;
}

test("snapshot: repeats its answers, while its client and other queries get new ones", async (t) => {
  const client = await connect(t);

  const snapshot = await takeSnapshot(client, (each) => [each.get("/nodes"), each.get("/nodes")]);

  t.is(await client.get("/nodes"), 2);
  t.is(await snapshot.get("/nodes"), 1);
  t.is(await snapshot.get("/nodes", { all: true }), 3);
});

test("snapshot: a write renews the answers about its kind of object, and no others", async (t) => {
  const snapshot = await takeSnapshot(await connect(t), (each) => [each.get("/nodes")]);
  t.is(await snapshot.get("/secrets"), 2);

  await snapshot.post("/secrets/id/update", {});
  t.is(await snapshot.get("/secrets"), 4);
  await snapshot.delete("/secrets/id");
  t.is(await snapshot.get("/secrets"), 6);
  t.is(await snapshot.get("/nodes"), 1);
});

test("snapshot: a failed read fails only those who need it", async (t) => {
  const snapshot = await takeSnapshot(await connect(t), (each) => [each.get("/broken")]);

  await t.throwsAsync(snapshot.get("/broken"));
  t.is(await snapshot.get("/nodes"), 2);
});
