import { OperationalError } from "../../base/errors.ts";
import { retryAfterMs } from "../../base/notation/retry-after.ts";
import { shortened } from "../../base/text.ts";
import type { Summary } from "../../model/board/messages.ts";
import { adviceLines } from "../../model/board/problem-text.ts";
import { ageText } from "../../model/board/text.ts";
import type { AlertOutcome, AnnouncedProblem } from "../../model/generated/types.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import { Notices, RETRY_MS, type Notice } from "./notices.ts";
import { sendRequest } from "../alerts/send-request.ts";

const POLL_MS = 1000;
export const TIMEOUT_MS = 10_000;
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

export interface Reading extends Pick<Summary, "cluster" | "problems"> {
  /** True for the problems that this manager is responsible for. Only their absence means an end. */
  readonly covers: (key: string) => boolean;
  /** Only the leader has it. */
  readonly shared?: SharedList;
}

/** The problems whose end has yet to be sent, in the replicated store. */
export interface SharedList {
  readonly problems: readonly AnnouncedProblem[];
  readonly save: (problems: readonly AnnouncedProblem[]) => Promise<void>;
}

export interface WebhookDeps extends Pick<Context, "clock" | "log"> {
  /** Returns the problems that this manager is responsible for sending. */
  readonly read: (signal: AbortSignal) => Promise<Reading>;
  readonly send: (body: object, signal: AbortSignal) => Promise<void>;
  /** For a `send` that makes several attempts. */
  readonly timeoutMs?: number;
}

/** Sends the beginning and the end of each problem, at most one per second, and retries failures. */
export async function runWebhook(
  { clock, log, read, send, timeoutMs = TIMEOUT_MS }: WebhookDeps,
  signal: AbortSignal,
): Promise<void> {
  const notices = new Notices();
  let wasLeading = false;
  while (!signal.aborted) {
    let pauseMs = 0;
    try {
      const { cluster, problems, covers, shared } = await read(signal);
      const nowMs = clock.monotonicMs();
      if (shared && !wasLeading) notices.inherit(shared.problems, nowMs, clock.wallMs());
      wasLeading = shared !== undefined;
      notices.observe(problems, covers, nowMs);
      const next = notices.take(nowMs);
      if (next) {
        await withDeadline(clock, timeoutMs, signal, (deadline) =>
          send(bodyOf(cluster, next), deadline),
        );
        notices.confirm(next, nowMs);
      }
      if (shared) await saveChanges(shared, notices.announced(clock.monotonicMs(), clock.wallMs()));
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

async function saveChanges(
  { problems, save }: SharedList,
  announced: readonly AnnouncedProblem[],
): Promise<void> {
  const [stored, wanted] = [problems, announced].map((list) => list.map(({ key }) => key).join());
  if (stored !== wanted) await save(announced);
}

/** Leaves out the task's output, which may contain secrets. */
function bodyOf(cluster: string, { problem, lastedMs }: Notice): object {
  const { key, command, consequences, procedures } = problem;
  if (lastedMs !== undefined) {
    const [title, detail] = [`Ended: ${problem.title}`, `It lasted ${ageText(lastedMs)}.`];
    const text = chatText([`${cluster}: ${title}. ${detail}`]);
    return { text, cluster, key, state: "ended", title, detail };
  }
  const { title, detail } = problem;
  const text = chatText([`${cluster}: ${title}. ${detail}`, ...adviceLines(problem, "")]);
  return { text, cluster, key, state: "open", title, detail, command, consequences, procedures };
}

function chatText(lines: readonly string[]): string {
  const text = lines.filter(Boolean).join("\n");
  // Chats read angle brackets as mentions and links.
  const escaped = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  // Discord notifies everybody for these words, which a task's error could contain.
  const quiet = escaped.replace(/@(?=everyone|here)/g, "@ ");
  return shortened(quiet, MAX_TEXT_LENGTH);
}

export async function postJson(
  url: string,
  body: object,
  signal: AbortSignal,
  send = sendRequest,
): Promise<void> {
  checkOutcome(await send({ url, body: JSON.stringify(body) }, signal));
}

/** Throws unless the request has arrived. */
export function checkOutcome({ error, status, retryAfter }: AlertOutcome): void {
  if (error === "") return;
  if (status === 0) throw new OperationalError("unavailable", error);
  throw new WebhookRefusal(error, retryAfter || null);
}
