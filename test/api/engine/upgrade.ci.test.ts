import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import test from "ava";
import { mutualTls } from "../../../src/api/http/tls.ts";
import { ApiServer } from "../../../src/api/server.ts";
import { Prng } from "../../../src/base/prng.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { SimEntropy } from "../../simulator/entropy.ts";
import { reservePort } from "../../support/addresses.ts";
import { CONTAINER, EXEC, RemoteScene, TASK } from "./remote/remote-scene.ts";
import { ApiScene } from "../support/api-scene.ts";
import { SoloNode } from "../support/solo-node.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";
import { TestCa } from "../support/tls-files.ts";
import { withFeatures } from "../support/with-features.ts";

const MIB = 1024 * 1024;
const CHUNKED = "Transfer-Encoding: chunked";
const BODY = '{"Tty":false}';
const LARGE = "x".repeat(300_000);

/** Returns the head of a POST that offers `protocol`. */
function offer(protocol: string, path: string, framing: string): string {
  return (
    `POST ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n` +
    `Content-Type: application/json\r\n${framing}\r\n\r\n`
  );
}

function chunked(...chunks: readonly string[]): string {
  return [...chunks, ""].map((chunk) => `${chunk.length.toString(16)}\r\n${chunk}\r\n`).join("");
}

function framingsOf(body: string): readonly (readonly [header: string, encoded: string])[] {
  return [
    [`Content-Length: ${body.length}`, body],
    [CHUNKED, chunked(...[body.slice(0, 5), body.slice(5)].filter((chunk) => chunk !== ""))],
  ];
}

/** Splits a request into writes: all at once, with a late body, and with a body in pieces. */
function deliveriesOf(head: string, rest: string): readonly (readonly string[])[] {
  return [
    [head + rest],
    [head, rest],
    [head + rest.slice(0, 2), rest.slice(2, 4), rest.slice(4, -1), rest.slice(-1)],
  ];
}

async function write(client: Socket, pieces: readonly string[]): Promise<void> {
  for (const piece of pieces) {
    await new Promise((resolve) => client.write(piece, resolve));
    // The server shares this event loop, and reads the piece within two turns.
    for (let turn = 0; turn < 2; turn++) await new Promise(setImmediate);
  }
}

/** Returns everything that the server sends until it closes the connection. */
async function exchange(client: Socket, pieces: readonly string[], end = false): Promise<string> {
  const response = text(client.iterator({ destroyOnReturn: false }));
  await write(client, pieces);
  if (end) client.end();
  return response.finally(() => client.destroy());
}

/** After the client's half-close, replies with the body's length, the body and the stream. */
function echoStream({ headers }: IncomingMessage, socket: Socket, head: Buffer): void {
  socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
  let received = head.toString();
  socket.on("data", (chunk: Buffer) => (received += chunk.toString()));
  socket.on("end", () => socket.end(`${headers["content-length"]} ${received}`));
}

function echoBody(request: IncomingMessage, response: ServerResponse): void {
  if (request.method === "GET") response.end(JSON.stringify({ ID: EXEC, ContainerID: CONTAINER }));
  else void text(request).then((body) => response.end(`<${body}>`));
}

interface Target {
  readonly dial: () => Socket;
  readonly path: string;
}

function dialUnix({ socket }: ApiScene): Socket {
  return connect({ path: socket, allowHalfOpen: true });
}

const TARGETS: Record<string, (use: (target: Target) => Promise<void>) => Promise<void>> = {
  "a Unix socket": async (use) => {
    await using engine = await StandInEngine.open("1.51", echoStream);
    engine.handler = echoBody;
    await using scene = await ApiScene.open(engine.socket);
    await use({ dial: () => dialUnix(scene), path: "/exec/x/start" });
  },
  TLS: async (use) => {
    await using engine = await StandInEngine.open("1.51", echoStream);
    engine.handler = echoBody;
    using ca = await TestCa.create();
    const identity = await ca.issue("both");
    const deps = { clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG };
    const node = new SoloNode(deps);
    node.socket = engine.socket;
    const [host, port] = ["127.0.0.1", await reservePort()];
    const tls = await mutualTls(identity);
    await using _server = await ApiServer.open(
      withFeatures({ ...deps, node }),
      [`tcp://${host}:${port}`],
      tls,
    );
    const options = {
      host,
      port,
      ca: readFileSync(identity.ca),
      cert: readFileSync(identity.certificate),
      key: readFileSync(identity.key),
      allowHalfOpen: true,
    };
    await use({ dial: () => connectTls(options).setNoDelay(), path: "/exec/x/start" });
  },
  "a passage": async (use) => {
    await using scene = await RemoteScene.open(echoStream);
    scene.far.handler = echoBody;
    await use({ dial: () => dialUnix(scene.api), path: `/exec/${TASK}.${EXEC}/start` });
  },
};

for (const [name, withTarget] of Object.entries(TARGETS)) {
  test(`upgrade: the body and the stream reach the engine over ${name}`, (t) =>
    withTarget(async ({ dial, path }) => {
      for (const body of ["", BODY, LARGE])
        for (const [header, encoded] of framingsOf(body))
          for (const input of ["", "input"])
            for (const pieces of deliveriesOf(offer("tcp", path, header), encoded + input)) {
              const response = await exchange(dial(), pieces, true);
              t.regex(response, /^HTTP\/1\.1 101 /);
              const stream = response.slice(response.indexOf("\r\n\r\n") + 4);
              const expected = `${body.length} ${body}${input}`;
              t.true(
                stream === expected,
                `${header}, ${pieces.length} writes, "${input}": ${stream.slice(-20)}`,
              );
            }
    }));

  test(`upgrade: a request that offers h2c keeps its body over ${name}`, (t) =>
    withTarget(async ({ dial, path }) => {
      for (const [header, encoded] of framingsOf(BODY))
        for (const pieces of deliveriesOf(offer("h2c", path, header), encoded)) {
          const response = await exchange(dial(), pieces);
          t.regex(response, /^HTTP\/1\.1 200 /);
          t.true(response.includes(`<${BODY}>`), response);
        }
    }));
}

for (const protocol of ["h2c", "tcp"]) {
  test(`upgrade: a swarm route declines ${protocol} and reads the body`, async (t) => {
    await using scene = await ApiScene.managing();
    for (const framing of [0, 1])
      for (const delivery of [0, 1, 2]) {
        const Name = `config-${framing}-${delivery}`;
        const [header, encoded] = framingsOf(JSON.stringify({ Name, Data: LARGE }))[framing]!;
        const pieces = deliveriesOf(offer(protocol, "/configs/create", header), encoded)[delivery]!;
        t.regex(await exchange(dialUnix(scene), pieces), /^HTTP\/1\.1 201 /);
        t.like((await scene.get(`/configs/${Name}`)).json(), { Spec: { Name, Data: LARGE } });
      }
  });

  test(`upgrade: the board declines ${protocol} and reads the body`, async (t) => {
    await using engine = await StandInEngine.open("1.51", (_, socket) => socket.end());
    const deps = { clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG };
    const node = new SoloNode(deps);
    node.socket = engine.socket;
    const board = async (request: IncomingMessage, response: ServerResponse): Promise<void> =>
      void response.end(`<${await text(request)}>`);
    const path = `${engine.socket}.api`;
    await using _server = await ApiServer.open(withFeatures({ ...deps, node, board }), [
      `unix://${path}`,
    ]);
    for (const [header, encoded] of framingsOf(BODY))
      for (const pieces of deliveriesOf(offer(protocol, "/board/api/link", header), encoded))
        t.true((await exchange(connect(path), pieces)).endsWith(`<${BODY}>`));
  });
}

test("upgrade: an h2c offer does not limit the size of an upload", (t) =>
  TARGETS["a Unix socket"]!(async ({ dial }) => {
    const image = "x".repeat(2 * MIB);
    const head = offer("h2c", "/images/load", `Content-Length: ${image.length}`);
    t.true((await exchange(dial(), [head, image])).includes(`<${image}>`));
  }));

test("upgrade: BuildKit's h2c requests are upgraded", (t) =>
  TARGETS["a Unix socket"]!(async ({ dial }) => {
    for (const path of ["/session", "/v1.51/grpc"]) {
      const pieces = [offer("h2c", path, "Content-Length: 0"), "PRI"];
      t.regex(await exchange(dial(), pieces, true), /^HTTP\/1\.1 101 .*0 PRI$/s);
    }
  }));

test("upgrade: chunk extensions and trailers are discarded", (t) =>
  TARGETS["a Unix socket"]!(async ({ dial, path }) => {
    const pieces = [offer("tcp", path, CHUNKED), "2;a=b\r\n{}\r\n0\r\nSum: 1\r\n\r\ninput"];
    t.regex(await exchange(dial(), pieces, true), /\r\n2 \{\}input$/);
  }));

test("upgrade: an oversized or malformed body is refused", (t) =>
  TARGETS["a Unix socket"]!(async ({ dial, path }) => {
    for (const [header, encoded] of framingsOf("x".repeat(2 * MIB))) {
      const response = await exchange(dial(), [offer("tcp", path, header), encoded]);
      t.regex(response, /^HTTP\/1\.1 400 .*at most 1048576 bytes/s);
    }
    for (const encoded of ["size\r\n", "1\r\nlong\r\n", `1;${LARGE}`]) {
      const response = await exchange(dial(), [offer("tcp", path, CHUNKED), encoded], true);
      // Node.js parses the chunks itself, and closes the connection without a response.
      t.regex(response, /^(HTTP\/1\.1 400 |$)/);
    }
  }));

test("upgrade: a truncated body never reaches the engine", async (t) => {
  await using engine = await StandInEngine.open("1.51", () => t.fail());
  await using scene = await ApiScene.open(engine.socket);
  for (const [header, encoded] of framingsOf(BODY)) {
    const client = dialUnix(scene).resume();
    await write(client, [offer("tcp", "/exec/x/start", header), encoded.slice(0, -3)]);
    await once(client.end(), "close");
  }
  t.is((await scene.get("/_ping")).status, 200);
});

test("upgrade: a node without an engine responds with 501", async (t) => {
  await using scene = await ApiScene.open();
  for (const path of ["/containers/x/attach", "/session"]) {
    const pieces = [`${offer("tcp", path, "Content-Length: 2")}{}`];
    t.regex(await exchange(dialUnix(scene), pieces), /^HTTP\/1\.1 501 .*has no Docker Engine/s);
  }
});
