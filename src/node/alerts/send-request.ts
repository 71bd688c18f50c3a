import type { IncomingMessage } from "node:http";
import { unescape } from "node:querystring";
import { messageOf } from "../../base/errors.ts";
import { objectIn } from "../../base/json.ts";
import { shortened } from "../../base/text.ts";
import {
  makeAlertOutcome,
  type AlertOutcome,
  type AlertRequest,
} from "../../model/generated/types.ts";
import { readText } from "../../rpc/engine-api/http-client.ts";
import { requestUrl } from "../../rpc/outgoing/request.ts";

const MAX_ERROR_LENGTH = 400;
const MAX_REASON_BYTES = 8192;
/** Shorter parts of a URL, such as "v1", also occur in ordinary words. */
const MIN_SECRET_LENGTH = 4;

export function isWebhookUrl(text: string): boolean {
  return URL.canParse(text) && /^https?:\/\/[^/]/.test(text);
}

/** Errors name only the host, because the rest of a webhook's URL is a secret. */
export async function sendRequest(
  { url, body }: Pick<AlertRequest, "url" | "body">,
  signal: AbortSignal,
): Promise<AlertOutcome> {
  if (!isWebhookUrl(url)) return makeAlertOutcome({ error: "the URL is invalid" });
  const target = new URL(url);
  const errorOf = (text: string): string => shortened(`${target.host} ${text}`, MAX_ERROR_LENGTH);
  const type = objectIn(body) ? "application/json" : "text/plain; charset=utf-8";
  const post = { method: "POST", headers: { "Content-Type": type }, body };
  try {
    const response = await requestUrl(target, { signal, ...(body !== "" && post) });
    const { statusCode: status = 0, headers } = response;
    const reason = status >= 400 ? await readReason(response, target) : "";
    response.destroy();
    const error =
      status < 300 ? "" : errorOf(`responded with status ${status}${reason && ` (${reason})`}`);
    return { error, status, retryAfter: headers["retry-after"] ?? "" };
  } catch (error) {
    const outcome = signal.aborted
      ? "did not answer in time"
      : `cannot be reached: ${messageOf(error)}`;
    return makeAlertOutcome({ error: errorOf(outcome) });
  }
}

/** Returns the body of a refusal as one line, without the parts of the URL that it may quote. */
async function readReason(response: IncomingMessage, url: URL): Promise<string> {
  const text = (await readText(response, MAX_REASON_BYTES).catch(() => "")).trim();
  if (text.startsWith("<")) return "";
  const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString("base64");
  return [url.username, url.password, login, ...(url.pathname + url.search).split(/[/?&=]/)]
    .flatMap((part) => [part, unescape(part), encodeURIComponent(part)])
    .filter(({ length }) => length >= MIN_SECRET_LENGTH)
    .sort((left, right) => right.length - left.length)
    .reduce((rest, secret) => rest.replaceAll(secret, "…"), text.replaceAll("\\/", "/"))
    .replace(/[\s\p{C}]+/gu, " ");
}
