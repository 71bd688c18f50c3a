import { once } from "node:events";
import { connect, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { MeshProxy } from "../../../src/worker/network/mesh-proxy.ts";
import { reservePort } from "../../support/addresses.ts";
import { testNeeding } from "../../support/requirements.ts";

const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };

testNeeding("IPv6")(
  "MeshProxy: relays an IPv6 connection to IPv4 in both directions without losing data",
  async (t) => {
    const task = createServer({ allowHalfOpen: true }, (socket) => {
      let byteCount = 0;
      socket.on("data", (bytes) => (byteCount += bytes.length));
      socket.on("end", () => socket.end(`heard ${byteCount}`));
    });
    const port = await reservePort();
    task.listen(port, "127.0.0.1");
    await once(task, "listening");
    const proxy = new MeshProxy(silent);
    await proxy.serve([port]);

    const caller = connect({ host: "::1", port, allowHalfOpen: true });
    caller.end("x".repeat(1_000_000));
    t.is(await text(caller), "heard 1000000");

    await proxy.serve([]);
    const refused = connect({ host: "::1", port });
    const [error] = (await once(refused, "error")) as [NodeJS.ErrnoException];
    t.is(error.code, "ECONNREFUSED");
    await proxy.close();
    task.close();
  },
);
