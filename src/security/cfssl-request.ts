import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request, type RequestOptions } from "node:https";
import { OperationalError } from "../base/errors.ts";
import { objectIn } from "../base/json.ts";

/** A certificate takes about 1 kB. */
const MAX_RESPONSE_BYTES = 1024 * 1024;
const MAX_REASON_LENGTH = 200;

/** Posts to cfssl's `sign` endpoint and returns the certificate, unverified. */
export async function requestSignature(
  url: string,
  body: object,
  options: RequestOptions,
): Promise<string> {
  const headers = { "content-type": "application/json" };
  const call = request(url, { ...options, method: "POST", headers, agent: false });
  call.on("error", () => undefined); // `once` or the response stream reports it.
  try {
    const [response] = (await once(call.end(JSON.stringify(body)), "response")) as [
      IncomingMessage,
    ];
    let text = "";
    for await (const chunk of response.setEncoding("latin1")) {
      text += String(chunk);
      if (text.length > MAX_RESPONSE_BYTES)
        throw new OperationalError("unavailable", "the response is too large");
    }
    const { result, errors } = parseResponse(text);
    if (typeof result?.certificate === "string") return result.certificate;
    const message = errors?.[0]?.message;
    const reason =
      typeof message === "string" ? message.slice(0, MAX_REASON_LENGTH) : "no certificate";
    throw new OperationalError("unavailable", `HTTP ${response.statusCode ?? 0}: ${reason}`);
  } finally {
    call.destroy();
  }
}

interface SignResponse {
  readonly result?: { readonly certificate?: unknown } | null;
  readonly errors?: readonly ({ readonly message?: unknown } | null)[] | null;
}

function parseResponse(text: string): SignResponse {
  return objectIn(text) ?? {}; // A proxy may send an error page.
}
