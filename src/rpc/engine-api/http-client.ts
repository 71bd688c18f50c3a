import { request, type ClientRequest, type IncomingMessage, type RequestOptions } from "node:http";
import { Readable, addAbortSignal } from "node:stream";
import { OperationalError } from "../../base/errors.ts";
import { stringifyJson, objectIn } from "../../base/json.ts";

/**
 * Asks a daemon to end the frames of an exec or attach with an empty one of stream 3. A lost
 * connection otherwise looks like the end of the output. The response repeats the header.
 */
export const END_FRAME_HEADER = "skein-end-frame";

/** Headers of a ping with the IDs of the daemon's cluster and node. They are empty outside a cluster. */
export const CLUSTER_HEADER = "skein-cluster";
export const NODE_HEADER = "skein-node";

/** Opens requests to one server of the Engine API: a Docker Engine or a Skein daemon. */
export interface HttpTransport {
  request(options: RequestOptions): ClientRequest;
}

/** `connection` has the address and the pool, or a function that creates the socket. */
export function transportTo(connection: RequestOptions): HttpTransport {
  return { request: (options) => request({ ...options, ...connection }) };
}

export interface HttpRequest {
  /** Defaults to GET. */
  readonly method?: string | undefined;
  /** URL-encoded path and query. */
  readonly path: string;
  /** A list has the format of `rawHeaders`, and is sent unchanged. */
  readonly headers?: Readonly<Record<string, string>> | string[] | undefined;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Sent as it is, instead of `body`. */
  readonly bytes?: Uint8Array | Readable | undefined;
  /** Also resolves with the status 101. The response's socket is then the raw stream. */
  readonly isUpgrade?: boolean | undefined;
  /** Any of them aborts the request and the response body. */
  readonly signal?: AbortSignal | readonly AbortSignal[];
  /** Fails with `deadlineExceeded` if the connection is silent for this long. */
  readonly idleTimeout?: { readonly ms: number; readonly message: string };
  /**
   * Sends the request again on this transport if a pooled connection fails before the response. The
   * server may close an idle connection just as it is reused.
   */
  readonly retryOn?: HttpTransport | undefined;
}

/**
 * Sends a request and resolves when the response headers arrive, whatever the status. Rejects with
 * the error of the connection, which each caller words for its own readers.
 */
export function send(transport: HttpTransport, options: HttpRequest): Promise<IncomingMessage> {
  const { method, path, body, bytes, signal = [], idleTimeout, retryOn } = options;
  return new Promise((resolve, reject) => {
    const signals = [signal].flat();
    for (const each of signals) each.throwIfAborted();
    const json = body === undefined ? undefined : stringifyJson(body);
    const headers = json === undefined ? options.headers : withJsonHeaders(options.headers, json);
    const call = transport.request({ method, path, headers, timeout: idleTimeout?.ms });
    for (const each of signals) addAbortSignal(each, call);
    let response: IncomingMessage | undefined;
    call.once("response", (incoming) => resolve((response = incoming)));
    if (options.isUpgrade === true) {
      call.once("upgrade", (incoming, socket, early) => {
        socket.on("error", () => undefined); // Its reader finds the error later.
        if (early.length > 0) socket.unshift(early);
        resolve((response = incoming));
      });
    }
    call.on("error", (error) => {
      if (retryOn && call.reusedSocket && !response) resolve(send(retryOn, options));
      else reject(error);
    });
    if (idleTimeout) {
      call.once("timeout", () =>
        (response ?? call).destroy(new OperationalError("deadlineExceeded", idleTimeout.message)),
      );
    }
    if (bytes instanceof Readable) bytes.on("error", (error) => call.destroy(error)).pipe(call);
    else call.end(bytes ?? json);
  });
}

function withJsonHeaders(headers: HttpRequest["headers"], json: string): HttpRequest["headers"] {
  if (Array.isArray(headers)) return headers;
  const length = String(Buffer.byteLength(json));
  return { "Content-Type": "application/json", "Content-Length": length, ...headers };
}

export async function readText(response: IncomingMessage, maxBytes = Infinity): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  // The response is not decoded, so its chunks are buffers.
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxBytes) {
      throw new OperationalError("resourceExhausted", "The daemon's response is too large");
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

/** Reads the body of an error response. Old engines and proxies respond in plain text. */
export function errorMessageIn(text: string): string {
  const message = objectIn(text)?.["message"];
  return typeof message === "string" && message !== "" ? message : text.trim();
}
