import { OperationalError, messageOf } from "../../../base/errors.ts";
import { requestUrl } from "../../../rpc/outgoing/request.ts";
import type { WebRequest, WebResponse } from "../manager/issuance/seams.ts";

const MAX_RESPONSE_BYTES = 256 * 1024;

export async function sendHttps(
  { method, url, body, serverCa }: WebRequest,
  signal: AbortSignal,
): Promise<WebResponse> {
  const headers = body === undefined ? {} : { "content-type": "application/jose+json" };
  try {
    const request = { method, headers, body, onlyAuthority: serverCa, signal };
    const response = await requestUrl(new URL(url), request);
    const fields = Object.entries(response.headersDistinct).map(
      ([name, values]) => [name, values?.[0]] as const,
    );
    return {
      status: response.statusCode ?? 0,
      headers: Object.fromEntries(fields),
      body: await readText(response),
    };
  } catch (cause) {
    throw new OperationalError("unavailable", messageOf(cause), { cause });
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
