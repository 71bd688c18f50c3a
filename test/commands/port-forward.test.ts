import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import test from "ava";
import { skein } from "../cli/run-in-process.ts";

test("port-forward: refuses a port that a local program serves on all addresses", async (t) => {
  const server = createServer((socket) => socket.destroy()).listen(0);
  t.teardown(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;

  const { code, stderr } = await skein(["port-forward", "db", `${port}:5432`]);

  t.is(code, 1);
  t.regex(stderr, /a program of this machine listens on port \d+.*write :5432/);
});
