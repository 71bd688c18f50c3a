import type { ClientRequest, IncomingMessage, ServerResponse } from "node:http";
import { messageOf } from "../../base/errors.ts";
import { ApiError } from "../api-error.ts";
import { isBefore, parseApiVersion } from "../http/api-version.ts";
import type { EngineTransport } from "./engine-transport.ts";

/** Headers of one connection, which say nothing on the next. Source: RFC 9110 §7.6.1. */
const HOP_BY_HOP = new Set(["connection", "keep-alive", "proxy-connection", "upgrade", "expect"]);
const VERSIONED = /^\/v([0-9.]+)(?=\/)/;

/** What of a request is to be other than what came. */
export interface RequestOverrides {
  /** The path and query. */
  readonly url?: string;
  /** A body that was read already. */
  readonly body?: Buffer;
}

/**
 * Hands a request to the engine and its answer back, both as streams: nothing is held back, neither
 * side is read faster than the other takes it, and when one goes away the other is let go. Resolves
 * once the answer has been sent, throws where the engine gave none.
 */
export async function passThrough(
  engine: EngineTransport,
  incoming: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  await forwardResponse(await forwardRequest(engine, incoming, signal), response, signal);
}

/** Hands a request to the engine; gives its answer, whose body is still to come. */
export async function forwardRequest(
  engine: EngineTransport,
  incoming: IncomingMessage,
  signal: AbortSignal,
  { url = incoming.url ?? "/", body }: RequestOverrides = {},
): Promise<IncomingMessage> {
  const path = await pathForEngine(engine, url);
  const headers = requestHeaders(incoming, body);
  const send = (): ClientRequest => {
    const call = engine.request({ method: incoming.method, path, headers });
    if (body !== undefined || !hasBody(incoming)) call.end(body);
    else incoming.pipe(call);
    return call;
  };
  return sendWithRetry(
    engine,
    send,
    { canRetry: body !== undefined || !hasBody(incoming) },
    signal,
  );
}

/** Gives the client an engine's answer as it comes. */
export async function forwardResponse(
  upstream: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  response.writeHead(
    upstream.statusCode ?? 502,
    upstream.statusMessage,
    withoutHopByHop(upstream.rawHeaders, ["transfer-encoding"]),
  );
  // The client learns that its stream is open before there is anything to say.
  response.flushHeaders();
  await pipeResponse(upstream, response, signal);
}

/** As the client wrote it, in a version that the engine speaks: ours may be newer. */
export async function pathForEngine(engine: EngineTransport, url: string): Promise<string> {
  const version = VERSIONED.exec(url)?.[1];
  if (version === undefined) return url;
  const versions = await engine.facts();
  if (
    versions === undefined ||
    !isBefore(parseApiVersion(versions.apiVersion), parseApiVersion(version))
  )
    return url;
  return `/v${versions.apiVersion}${url.slice(version.length + 2)}`;
}

/** A flat list of names and values, as they came, but for those that concern the connection. */
export function withoutHopByHop(
  raw: readonly string[],
  alsoDrop: readonly string[] = [],
): string[] {
  const headers: string[] = [];
  for (let at = 0; at + 1 < raw.length; at += 2) {
    const [name = "", value = ""] = [raw[at], raw[at + 1]];
    const lower = name.toLowerCase();
    if (!HOP_BY_HOP.has(lower) && !alsoDrop.includes(lower)) headers.push(name, value);
  }
  return headers;
}

function requestHeaders(incoming: IncomingMessage, body: Buffer | undefined): string[] {
  if (body !== undefined) {
    const headers = withoutHopByHop(incoming.rawHeaders, ["content-length", "transfer-encoding"]);
    return [...headers, "Content-Length", String(body.length)];
  }
  const headers = withoutHopByHop(incoming.rawHeaders);
  // A body of no stated length would be sent in chunks, and be no longer absent.
  if (!hasBody(incoming) && incoming.headers["content-length"] === undefined) {
    const { method = "" } = incoming;
    if (method === "POST" || method === "PUT") headers.push("Content-Length", "0");
  }
  return headers;
}

function hasBody({ headers }: IncomingMessage): boolean {
  return headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? "0") > 0;
}

/** Sends the request; once more, where that can be, if a kept connection had gone stale. */
function sendWithRetry(
  engine: EngineTransport,
  send: () => ClientRequest,
  { canRetry }: { readonly canRetry: boolean },
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    let call: ClientRequest;
    let hasResponse = false;
    const abort = (): void => void call.destroy();
    const attempt = (): void => {
      call = send();
      call.on("response", (upstream) => {
        hasResponse = true;
        resolve(upstream);
      });
      call.on("error", (error) => {
        if (call.reusedSocket && !hasResponse && canRetry && !signal.aborted) {
          attempt();
          return;
        }
        signal.removeEventListener("abort", abort);
        reject(unreachable(engine, error));
      });
      call.on("close", () => signal.removeEventListener("abort", abort));
    };
    if (signal.aborted) {
      reject(unreachable(engine, signal.reason));
      return;
    }
    signal.addEventListener("abort", abort, { once: true });
    attempt();
  });
}

export function unreachable({ owner }: Pick<EngineTransport, "owner">, error: unknown): ApiError {
  return new ApiError(
    503,
    `Cannot reach the Docker Engine of ${owner}: ${messageOf(error)}. Is it running?`,
    { cause: error },
  );
}

/** Writes all of `answer`; an answer that breaks off breaks off for the client as well. */
function pipeResponse(
  upstream: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      signal.removeEventListener("abort", end);
      if (!upstream.complete) response.destroy();
      upstream.destroy();
      resolve();
    };
    if (signal.aborted) {
      end();
      return;
    }
    signal.addEventListener("abort", end, { once: true });
    upstream.on("error", end);
    response.on("close", end);
    response.on("finish", end);
    upstream.pipe(response);
  });
}
