import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { OperationalError, messageOf } from "../../base/errors.ts";
import type { EngineClient } from "./client.ts";

/** Scripts and styles contain no data, and the browser requests them without the token. */
const PUBLIC_PATH = /^\/board\/[\w-]+\.(js|css)$/;
/** A parameter, such as the name of a site, can have any character that `encodeURIComponent` returns. */
const PRIVATE_PATH = /^\/board(\/|\/api\/(?!link)[\w/.%*!~'()-]+)?$/;

/**
 * Forwards the board's routes, and no others, from a loopback port to the daemon. A random token
 * keeps out other users of this machine and web pages.
 */
export async function openBoardTunnel(
  client: EngineClient,
  port: number,
): Promise<Disposable & { readonly url: string }> {
  const token = randomBytes(24).toString("base64url");
  const server = createServer((request, response) => {
    forward(client, token, request, response).catch((error: unknown) =>
      reject(response, 502, messageOf(error)),
    );
  });
  await once(server.listen(port, "127.0.0.1"), "listening").catch((cause: unknown) => {
    throw new OperationalError(
      "failedPrecondition",
      `Cannot listen on port ${port}: ${messageOf(cause)}. Choose another with --port`,
      { cause },
    );
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/board?token=${token}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

async function forward(
  client: EngineClient,
  token: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { pathname: path, searchParams } = new URL(request.url ?? "/", "http://127.0.0.1");
  const { method, headers } = request;
  const isPublic = method === "GET" && PUBLIC_PATH.test(path);
  const given = Buffer.from(
    headers.authorization?.replace(/^Bearer /, "") ?? searchParams.get("token") ?? "",
  );
  if ((method !== "GET" && method !== "POST") || !(isPublic || PRIVATE_PATH.test(path))) {
    reject(response, 404, "page not found");
  } else if (
    !isPublic &&
    !(given.length === token.length && timingSafeEqual(given, Buffer.from(token)))
  ) {
    reject(
      response,
      401,
      'The token is missing or outdated: open the address that "skein board" printed',
    );
  } else {
    const closed = new AbortController();
    response.on("close", () => {
      if (!response.writableFinished) closed.abort();
    });
    const body: unknown = method === "POST" ? JSON.parse(await text(request)) : undefined;
    const accepted = { "Accept-Encoding": headers["accept-encoding"] ?? "" };
    const upstream = await client.forward({
      method,
      path,
      body,
      headers: accepted,
      signal: closed.signal,
    });
    const { connection: _connection, "keep-alive": _keepAlive, ...endToEnd } = upstream.headers;
    response.writeHead(upstream.statusCode ?? 502, endToEnd).flushHeaders();
    await pipeline(upstream, response);
  }
}

function reject(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) response.destroy();
  else
    response
      .writeHead(status, { "Content-Type": "application/json" })
      .end(JSON.stringify({ message }));
}
