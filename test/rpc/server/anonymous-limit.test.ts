import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { AnonymousLimit } from "../../../src/rpc/server/anonymous-limit.ts";
import { testNeeding } from "../../support/requirements.ts";

const test = testNeeding("127.0.0.2");

test("AnonymousLimit: at the total limit, closes the oldest anonymous connection", async (t) => {
  const limit = new AnonymousLimit(1, 2);
  const server = createServer().listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const accepted: Socket[] = [];

  for (const host of [1, 2, 3, 4, 5]) {
    const client = connect({ host: "127.0.0.1", port, localAddress: `127.0.0.${host}` });
    client.on("error", () => undefined);
    const [socket] = (await once(server, "connection")) as [Socket];
    t.teardown(() => [socket, client].forEach((each) => each.destroy()));
    accepted.push(socket);
    t.true(limit.admit(socket));
    if (host === 1) limit.markAuthenticated(socket);
  }

  t.deepEqual(
    accepted.map(({ destroyed }) => destroyed),
    [false, true, true, false, false],
  );
});
