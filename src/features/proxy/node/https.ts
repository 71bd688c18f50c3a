import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { OperationalError, errnoOf, messageOf } from "../../../base/errors.ts";
import { SKEIN_VERSION } from "../../../base/version.ts";
import type { WebRequest, WebResponse } from "../manager/issuance/seams.ts";

const MAX_RESPONSE_BYTES = 256 * 1024;
/** Node.js gives each address 250 ms by default, which is too little for a distant server. */
const CONNECTION = { agent: false, autoSelectFamilyAttemptTimeout: 3000 } as const;

export async function sendHttps(
  { method, url, body, serverCa }: WebRequest,
  signal: AbortSignal,
): Promise<WebResponse> {
  const headers = {
    "user-agent": `skein/${SKEIN_VERSION}`,
    ...(body !== undefined && { "content-type": "application/jose+json" }),
  };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { ...CONNECTION, method, headers, ca: serverCa, signal }, resolve)
        .on("error", reject)
        .end(body);
    });
    const fields = Object.entries(response.headersDistinct).map(
      ([name, values]) => [name, values?.[0]] as const,
    );
    return {
      status: response.statusCode ?? 0,
      headers: Object.fromEntries(fields),
      body: await readText(response),
    };
  } catch (cause) {
    // The error for several failed addresses has no message.
    throw new OperationalError("unavailable", messageOf(cause) || errnoOf(cause), { cause });
  }
}

async function readText(response: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > MAX_RESPONSE_BYTES)
      throw new Error(`the response exceeds ${MAX_RESPONSE_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}
