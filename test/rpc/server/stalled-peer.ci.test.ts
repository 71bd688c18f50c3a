import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { once } from "node:events";
import test from "ava";
import { makeGetRootCACertificateResponse } from "../../../src/model/generated/types.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { serve } from "../../../src/system/rpc.ts";
import { CAService } from "../../../src/wire/generated/services.ts";
import { framed, listen, never, rawSession, until, worker } from "../lab.ts";

const WINDOW = 2 ** 30;
/** By then, gRPC's keepalive has destroyed the session, whose socket still has data to send. */
const SILENCE_MS = 33_000;

test("stopping: a peer that has stopped reading does not block shutdown", async (t) => {
  const sockets: Socket[] = [];
  let isAnswered = false;
  const route = serve(CAService.GetRootCACertificate, async () => {
    for (const socket of sockets) socket.unpipe().pause();
    isAnswered = true;
    return makeGetRootCACertificateResponse({ certificate: new Uint8Array(30_000_000) });
  });
  const { server } = await listen(t, { routes: [route] });
  const relay = createServer((client) => {
    const upstream = connect(server.port, "127.0.0.1");
    for (const socket of [client, upstream]) sockets.push(socket.on("error", () => undefined));
    client.pipe(upstream).pipe(client);
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  const session = rawSession(t, `127.0.0.1:${(relay.address() as AddressInfo).port}`, worker);
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    relay.close();
  });
  await once(session, "connect");
  session.setLocalWindowSize(WINDOW);
  await new Promise((resolve) => session.settings({ initialWindowSize: WINDOW }, resolve));
  const headers = {
    ":method": "POST",
    ":path": route.method.path,
    "content-type": "application/grpc",
  };
  session
    .request(headers)
    .on("error", () => undefined)
    .end(framed(Buffer.alloc(0)));
  await until(() => isAnswered, "the answer");
  await realClock.sleep(SILENCE_MS, never);

  await t.notThrowsAsync(server.close());
});
