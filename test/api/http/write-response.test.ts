import { once } from "node:events";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import test from "ava";
import { writeResponse } from "../../../src/api/http/write-response.ts";

const NEVER = new AbortController().signal;

/** Sends a request to a one-shot server. The response body is left unread. */
async function serveOnce(
  answer: (response: ServerResponse) => Promise<void>,
): Promise<{ response: IncomingMessage; answered: Promise<void> }> {
  const server = createServer();
  const finished = once(server, "request").then(async ([, response]) => {
    await answer(response as ServerResponse);
    server.close();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const call = get({ host: "127.0.0.1", port, agent: false });
  const [response] = (await once(call, "response")) as [IncomingMessage];
  return { response, answered: finished };
}

async function bodyOf(response: IncomingMessage): Promise<string> {
  let body = "";
  for await (const part of response.setEncoding("utf8")) body += String(part);
  return body;
}

test("writeResponse: sends a short list with a Content-Length", async (t) => {
  for (const texts of [[], ["1"], ['{"a":1}', '{"ü":2}']]) {
    const { response, answered: finished } = await serveOnce((to) =>
      writeResponse(to, { kind: "list", texts }, NEVER),
    );
    const body = await bodyOf(response);
    await finished;

    t.is(body, `[${texts.join()}]\n`);
    t.is(response.headers["content-type"], "application/json");
    t.is(response.headers["content-length"], String(Buffer.byteLength(body)));
  }
});

test("writeResponse: streams a long list with backpressure and yields to the event loop", async (t) => {
  const element = JSON.stringify("x".repeat(1_000));
  let serializedCount = 0;
  const countPerTurn = [0];
  let counting = true;
  const count = (): void => {
    countPerTurn.push(0);
    if (counting) setImmediate(count);
  };
  function* texts(): Iterable<string> {
    for (; serializedCount < 20_000; serializedCount++) {
      countPerTurn.push((countPerTurn.pop() ?? 0) + 1);
      yield element;
    }
  }
  setImmediate(count);
  const { response, answered: finished } = await serveOnce((to) =>
    writeResponse(to, { kind: "list", texts: texts() }, NEVER),
  );
  // The client is not reading, so serialization stops when the socket buffers are full.
  let before;
  do {
    before = serializedCount;
    await new Promise((resolve) => setTimeout(resolve, 100));
  } while (serializedCount !== before);
  t.true(serializedCount < 20_000, "20 MB are more than sockets hold");
  const list = JSON.parse(await bodyOf(response)) as unknown[];
  await finished;
  counting = false;

  t.is(list.length, 20_000);
  // A chunk has 131 elements, and at most two chunks fall into one turn.
  t.true(Math.max(...countPerTurn) <= 2 * 132, String(Math.max(...countPerTurn)));
});
