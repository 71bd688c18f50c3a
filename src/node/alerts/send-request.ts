import { messageOf } from "../../base/errors.ts";
import { shortened } from "../../base/text.ts";
import {
  makeAlertOutcome,
  type AlertOutcome,
  type AlertRequest,
} from "../../model/generated/types.ts";

const MAX_ERROR_LENGTH = 400;

export function isWebhookUrl(text: string): boolean {
  return URL.canParse(text) && /^https?:\/\/[^/@]+(\/|$)/.test(text);
}

/** Errors name only the host, because the rest of a webhook's URL is a secret. */
export async function sendRequest(
  { url, body }: Pick<AlertRequest, "url" | "body">,
  signal: AbortSignal,
): Promise<AlertOutcome> {
  if (!isWebhookUrl(url)) return makeAlertOutcome({ error: "the URL is invalid" });
  const { host } = new URL(url);
  const post = { method: "POST", headers: { "Content-Type": "application/json" }, body };
  try {
    const response = await fetch(url, { redirect: "manual", signal, ...(body !== "" && post) });
    await response.body?.cancel().catch(() => undefined);
    const { ok, status, headers } = response;
    const error = ok ? "" : `${host} responded with status ${status}`;
    return { error, status, retryAfter: headers.get("Retry-After") ?? "" };
  } catch (error) {
    const outcome = signal.aborted
      ? "did not answer in time"
      : `cannot be reached: ${causeOf(error)}`;
    return makeAlertOutcome({ error: shortened(`${host} ${outcome}`, MAX_ERROR_LENGTH) });
  }
}

/** `fetch` says only "fetch failed". Its cause is the error of DNS, TCP or TLS, which never sees the path. */
function causeOf(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  if (cause === undefined) return "the request is invalid";
  // A name with several addresses fails once for each.
  const causes: readonly unknown[] = cause instanceof AggregateError ? cause.errors : [cause];
  return causes.map((each) => messageOf(each).trim()).join("; ");
}
