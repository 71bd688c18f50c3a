import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { duplexPair, type Duplex } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import test from "ava";
import { MAX_CONNECTIONS, Tunnel } from "../../src/rpc/engine-api/tunnel.ts";

const MIB = 1024 * 1024;
const echo = (connection: Duplex): unknown => connection.pipe(connection);

function connect(serve: (connection: Duplex) => unknown) {
  const [near, far] = duplexPair();
  const server = new Tunnel(far, (connection) => serve(connection.on("error", () => undefined)));
  return { tunnel: new Tunnel(near), server, near, far };
}

test("Tunnel: an unread connection buffers one window, and does not block another", async (t) => {
  const { tunnel } = connect(echo);
  const data = randomBytes(12 * MIB);
  const unread = tunnel.open().end(data);

  t.true(data.equals(await buffer(tunnel.open().end(data))));
  t.true(unread.readableLength <= 2 * MIB);
  t.true(data.equals(await buffer(unread)));
});

test("Tunnel: a response stays readable if the server closes during an upload", async (t) => {
  const { tunnel } = connect((each) => each.write("refused", () => each.destroy()));

  t.is(await text(tunnel.open().end(Buffer.alloc(5 * MIB))), "refused");
});

test("Tunnel: a lost carrier fails its connections instead of ending them", async (t) => {
  const { tunnel, near } = connect(echo);
  const output = text(tunnel.open());
  near.destroy();

  await t.throwsAsync(output, { message: /was lost/ });
});

test("Tunnel: malformed frames and too many connections end the tunnel", async (t) => {
  for (const frame of ["GET / HTTP/1.1", Buffer.from([1, 0, 0, 0, 1, 255, 0, 0, 0]), undefined]) {
    const { tunnel, near, far } = connect(echo);
    if (frame) near.write(frame);
    else
      for (let count = 0; count <= MAX_CONNECTIONS; count++)
        tunnel.open().on("error", () => undefined);

    await t.notThrowsAsync(once(far, "close"));
  }
});
