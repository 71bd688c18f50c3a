import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { OperationalError } from "../../base/errors.ts";
import { badRequest } from "../api-error.ts";

/** Ample for an exec start request. Stream data after the body does not count. */
const MAX_BODY_BYTES = 1024 * 1024;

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
  const body = await readBody(incoming, client);
  if (head.length > 0) client.unshift(head);
  return body;
}

function checkSize(bytes: number): void {
  if (bytes > MAX_BODY_BYTES) badRequest(`the body must be at most ${MAX_BODY_BYTES} bytes`);
}

async function readBody(incoming: IncomingMessage, client: Duplex): Promise<Buffer> {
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

function disconnected(): OperationalError {
  return new OperationalError("cancelled", "The client disconnected");
}
