import { once } from "node:events";
import { Server, type IncomingMessage } from "node:http";
import { PassThrough, type Duplex } from "node:stream";
import { OperationalError } from "../../base/errors.ts";
import { badRequest } from "../api-error.ts";

/** Ample for an exec start request. Stream data after the body does not count. */
const MAX_BODY_BYTES = 1024 * 1024;
/** Limits the size lines and trailers of a chunked body, all together. */
const MAX_FRAMING_BYTES = 64 * 1024;
const CHUNK_SIZE = /^([0-9a-f]+)(?:;.*)?$/i;

let parsesBody: Promise<boolean> | undefined;

/** Reads the body of an upgrade request. Stream data that follows it stays in `client`. */
export async function readUpgradeBody(
  incoming: IncomingMessage,
  client: Duplex,
  head: Buffer,
): Promise<Buffer> {
  const { "content-length": length = "0", "transfer-encoding": encoding } = incoming.headers;
  if (encoding !== undefined && encoding.toLowerCase() !== "chunked")
    badRequest("the Transfer-Encoding header must be 'chunked' or absent");
  checkSize(Number(length));
  parsesBody ??= nodeParsesBody();
  const isParsed = await parsesBody;
  const raw = new RawReader(client, head);
  const body = await (isParsed
    ? readParsed(incoming, client)
    : encoding === undefined
      ? raw.bytes(Number(length))
      : readChunked(raw));
  raw.unshiftRest();
  return body;
}

/** Node.js 26 parses the body of an upgrade request. Older versions leave it on the socket. */
async function nodeParsesBody(): Promise<boolean> {
  const [server, socket] = [new Server(), new PassThrough()];
  const upgraded = once(server, "upgrade");
  server.emit("connection", socket);
  socket.write(
    "PUT / HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 1\r\n\r\nx",
  );
  const [, , head] = (await upgraded) as [IncomingMessage, Duplex, Buffer];
  socket.destroy();
  return head.length === 0;
}

function checkSize(bytes: number): void {
  if (bytes > MAX_BODY_BYTES) badRequest(`the body must be at most ${MAX_BODY_BYTES} bytes`);
}

async function readParsed(incoming: IncomingMessage, client: Duplex): Promise<Buffer> {
  // Node.js does not end an upgrade request when its client disconnects.
  const abort = (): void => void incoming.destroy(disconnected());
  client.once("close", abort);
  try {
    if (client.destroyed) throw disconnected();
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of incoming.iterator({
      destroyOnReturn: false,
    }) as AsyncIterable<Buffer>) {
      checkSize((size += chunk.length));
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } finally {
    client.off("close", abort);
  }
}

/** Source: RFC 9112 §7.1. Discards chunk extensions and trailers. */
async function readChunked(raw: RawReader): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for (;;) {
    const length = Number.parseInt(CHUNK_SIZE.exec(await raw.line())?.[1] ?? malformed(), 16);
    if (length === 0) break;
    checkSize((size += length));
    chunks.push(await raw.bytes(length));
    if ((await raw.line()) !== "") malformed();
  }
  while ((await raw.line()) !== "");
  return Buffer.concat(chunks);
}

function malformed(): never {
  return badRequest("the body's chunked encoding is malformed");
}

function disconnected(): OperationalError {
  return new OperationalError("cancelled", "The client disconnected");
}

class RawReader {
  readonly #client: Duplex;
  #buffer: Buffer;
  #framingBytes = 0;

  constructor(client: Duplex, head: Buffer) {
    this.#client = client;
    this.#buffer = head;
  }

  async bytes(length: number): Promise<Buffer> {
    while (this.#buffer.length < length) await this.#fill();
    const bytes = this.#buffer.subarray(0, length);
    this.#buffer = this.#buffer.subarray(length);
    return bytes;
  }

  /** Returns the next line without its CRLF. */
  async line(): Promise<string> {
    for (;;) {
      const end = this.#buffer.indexOf("\r\n");
      if (this.#framingBytes + (end < 0 ? this.#buffer.length : end) > MAX_FRAMING_BYTES)
        badRequest(`chunk sizes and trailers must be at most ${MAX_FRAMING_BYTES} bytes in all`);
      if (end >= 0) {
        this.#framingBytes += end + 2;
        return (await this.bytes(end + 2)).toString("latin1", 0, end);
      }
      await this.#fill();
    }
  }

  unshiftRest(): void {
    if (this.#buffer.length > 0) this.#client.unshift(this.#buffer);
  }

  async #fill(): Promise<void> {
    this.#buffer = Buffer.concat([this.#buffer, await nextChunk(this.#client)]);
  }
}

function nextChunk(client: Duplex): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const settle = (act: () => void): void => {
      client.off("readable", readable).off("end", ended).off("close", ended);
      act();
    };
    const readable = (): void => {
      const chunk = client.read() as Buffer | null; // No encoding is set.
      if (chunk !== null) settle(() => resolve(chunk));
    };
    const ended = (): void => settle(() => reject(disconnected()));
    client.on("readable", readable).on("end", ended).on("close", ended);
    if (client.readable) readable();
    else ended();
  });
}
