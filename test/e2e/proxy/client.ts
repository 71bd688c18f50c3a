import { once } from "node:events";
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { connect, type ClientHttp2Session } from "node:http2";
import { request as httpsRequest, type Agent, type RequestOptions } from "node:https";
import { isIP, type Socket } from "node:net";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { TLSSocket } from "node:tls";

export interface Target {
  readonly address: string;
  readonly host: string;
  /** The only trusted root. Without it, the request is plain HTTP. */
  readonly ca?: string | undefined;
  readonly port?: number;
  readonly localAddress?: string;
  readonly method?: string;
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer | undefined;
  readonly agent?: Agent | undefined;
  readonly timeoutMs?: number;
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** Of the server's certificate. */
  readonly serial: string | undefined;
}

/** What `web-app.ts` answers. */
export interface Echo {
  readonly name: string;
  readonly task: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: number;
}

export function optionsOf(target: Target): RequestOptions {
  const { address, host, ca, port, path = "/", headers, body, agent, timeoutMs = 30_000 } = target;
  return {
    host: address,
    port,
    localAddress: target.localAddress,
    path,
    ca,
    method: target.method ?? (body === undefined ? "GET" : "POST"),
    headers: { host, ...headers },
    agent: agent ?? false,
    signal: AbortSignal.timeout(timeoutMs),
    ...(isIP(host) === 0 && { servername: host }),
  };
}

export function open(target: Target): Promise<IncomingMessage> {
  const request = target.ca === undefined ? httpRequest : httpsRequest;
  return new Promise((resolve, reject) => {
    request(optionsOf(target), resolve).on("error", reject).end(target.body);
  });
}

export async function send(target: Target): Promise<Answer> {
  const response = await open(target);
  const serial = (response.socket as Partial<TLSSocket>).getPeerCertificate?.().serialNumber;
  const { statusCode: status = 0, headers } = response;
  return { status, headers, serial, text: await text(response) };
}

export async function echo(target: Target): Promise<Echo> {
  const answer = await send(target);
  if (answer.status !== 200) throw new Error(`status ${answer.status}: ${answer.text}`);
  return JSON.parse(answer.text) as Echo;
}

export function connectHttp2({ address, port = 443, host, ca }: Target): ClientHttp2Session {
  return connect(`https://${address}:${port}`, { servername: host, ca }).on(
    "error",
    () => undefined,
  );
}

/** Returns the status. */
export async function sendHttp2(
  session: ClientHttp2Session,
  { host, body }: Target,
): Promise<number> {
  const stream = session.request(
    { ":authority": host, ":method": body === undefined ? "GET" : "POST" },
    { endStream: false, signal: AbortSignal.timeout(30_000) },
  );
  const response = new Promise<number>((resolve, reject) => {
    stream.on("response", (headers) => resolve(headers[":status"] ?? 0)).on("error", reject);
    // A lost connection can close the stream without an error.
    stream.on("close", () => reject(new Error("the stream closed without a response")));
  });
  const [status] = await Promise.all([response, text(stream.end(body))]);
  return status;
}

/** Returns the upgraded connection. */
export async function openWebSocket(target: Target): Promise<Socket> {
  const headers = {
    ...target.headers,
    connection: "Upgrade",
    upgrade: "websocket",
    "sec-websocket-key": btoa("0".repeat(16)),
  };
  const request = httpsRequest({ ...optionsOf({ ...target, headers }), signal: undefined }).end();
  request.on("response", ({ statusCode }) => request.destroy(new Error(`status ${statusCode}`)));
  const [, socket] = (await once(request, "upgrade")) as [unknown, Socket];
  return socket;
}

/** Reads at least `length` characters. A proxy may pass on one write in several chunks. */
export async function readAtLeast(stream: Readable, length: number): Promise<string> {
  let text = "";
  for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
    text += String(chunk);
    if (text.length >= length) break;
  }
  return text;
}
