import { OperationalError } from "../../base/errors.ts";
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
      if (!signal.aborted) log.warn("webhook failed", { error, retryInMs: RETRY_MS });
    }
    await clock.sleep(POLL_MS, signal);
  }
}

/** Leaves out the task's output, which may contain secrets. */
function bodyOf(cluster: string, { key, title, detail, advice, command }: Problem): object {
  const text = [`${cluster}: ${title}. ${detail}`, advice, command].filter(Boolean).join("\n");
  // Chats read angle brackets as mentions and links.
  const escaped = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return { text: escaped, cluster, key, title, detail, command };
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
  const response = await fetch(url, request).catch(() => undefined);
  await response?.body?.cancel();
  if (response?.ok === true) return;
  const outcome = response ? `responded with status ${response.status}` : "cannot be reached";
  throw new OperationalError("unavailable", `${new URL(url).host} ${outcome}`);
}
