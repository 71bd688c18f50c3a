import { OperationalError, messageOf } from "../../base/errors.ts";
import { retryAfterMs } from "../../base/notation/retry-after.ts";
import { shortened } from "../../base/text.ts";
import type { Problem, Summary } from "../../model/board/messages.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";

const POLL_MS = 1000;
/** Shorter problems, such as an election, are not sent. */
const SETTLE_MS = 5000;
/** A problem that returns within this time is not sent again. */
const REPEAT_MS = 5 * 60_000;
const TIMEOUT_MS = 10_000;
const RETRY_MS = 15_000;
/** A mistaken `Retry-After` must not silence the webhook permanently. */
const MAX_PAUSE_MS = 3_600_000;
/** Discord refuses more than 2,000 characters. */
const MAX_TEXT_LENGTH = 1900;

/** The receiver answered with an error status. */
export class WebhookRefusal extends OperationalError {
  /** The `Retry-After` header. */
  readonly retryAfter: string | null;

  constructor(message: string, retryAfter: string | null) {
    super("unavailable", message);
    this.retryAfter = retryAfter;
  }
}

export interface WebhookDeps extends Pick<Context, "clock" | "log"> {
  /** Returns the problems that this manager is responsible for sending. */
  readonly read: (signal: AbortSignal) => Promise<Pick<Summary, "cluster" | "problems">>;
  readonly send: (body: object, signal: AbortSignal) => Promise<void>;
}

/** Sends each new problem, at most one per second, and retries while the problem lasts. */
export async function runWebhook(
  { clock, log, read, send }: WebhookDeps,
  signal: AbortSignal,
): Promise<void> {
  /** Earliest time for sending each open problem. */
  let dueMs = new Map<string, number>();
  /** Last time at which each sent problem was still open. */
  const sent = new Map<string, number>();
  while (!signal.aborted) {
    let pauseMs = 0;
    try {
      const { cluster, problems } = await read(signal);
      const nowMs = clock.monotonicMs();
      dueMs = new Map(problems.map(({ key }) => [key, dueMs.get(key) ?? nowMs + SETTLE_MS]));
      for (const [key, seenMs] of sent) {
        if (dueMs.has(key)) sent.set(key, nowMs);
        else if (nowMs - seenMs > REPEAT_MS) sent.delete(key);
      }
      const next = problems.find(({ key }) => !sent.has(key) && (dueMs.get(key) ?? 0) <= nowMs);
      if (next) {
        dueMs.set(next.key, nowMs + RETRY_MS);
        await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
          send(bodyOf(cluster, next), deadline),
        );
        sent.set(next.key, nowMs);
      }
    } catch (error) {
      // The receiver's limit applies to all problems, not only to the refused one.
      const header = error instanceof WebhookRefusal ? error.retryAfter : null;
      pauseMs = Math.min(retryAfterMs(header, clock.wallMs()) ?? 0, MAX_PAUSE_MS);
      if (!signal.aborted)
        log.warn("webhook failed", { error, retryInMs: Math.max(RETRY_MS, pauseMs) });
    }
    await clock.sleep(Math.max(POLL_MS, pauseMs), signal);
  }
}

/** Leaves out the task's output, which may contain secrets. */
function bodyOf(cluster: string, { key, title, detail, advice, command }: Problem): object {
  const text = [`${cluster}: ${title}. ${detail}`, advice, command].filter(Boolean).join("\n");
  // Chats read angle brackets as mentions and links.
  const escaped = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  // Discord notifies everybody for these words, which a task's error could contain.
  const quiet = escaped.replace(/@(?=everyone|here)/g, "@ ");
  return { text: shortened(quiet, MAX_TEXT_LENGTH), cluster, key, title, detail, command };
}

/** Errors name only the host, because the rest of a webhook's URL is a secret. */
export async function postJson(url: string, body: object, signal: AbortSignal): Promise<void> {
  const headers = { "Content-Type": "application/json" };
  const request = {
    method: "POST",
    headers,
    body: JSON.stringify(body),
    redirect: "manual",
    signal,
  } as const;
  const { host } = new URL(url);
  const response = await fetch(url, request).catch((error: unknown) => {
    const outcome = signal.aborted
      ? "did not answer in time"
      : `cannot be reached: ${causeOf(error)}`;
    throw new OperationalError("unavailable", `${host} ${outcome}`);
  });
  await response.body?.cancel();
  if (response.ok) return;
  const message = `${host} responded with status ${response.status}`;
  throw new WebhookRefusal(message, response.headers.get("Retry-After"));
}

/** `fetch` says only "fetch failed". Its cause is the error of DNS, TCP or TLS, which never sees the path. */
function causeOf(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  if (cause === undefined) return "the request is invalid";
  // A name with several addresses fails once for each.
  const causes: readonly unknown[] = cause instanceof AggregateError ? cause.errors : [cause];
  return causes.map((each) => messageOf(each).trim()).join("; ");
}
