import { OperationalError } from "../../base/errors.ts";
import { retryAfterMs } from "../../base/notation/retry-after.ts";
import { NEWER_IMAGES_KEY } from "../../manager/board/problems/newer-images.ts";
import type { AlertOutcome, AnnouncedProblem, Incident } from "../../model/generated/types.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import { Notices, RETRY_MS } from "./notices.ts";
import { chatTopics, pastOutages, type Findings } from "../alerts/chat-topics.ts";
import { chatPost, problemPost, type Post } from "../alerts/posts.ts";
import { sendRequest } from "../alerts/send-request.ts";

const POLL_MS = 1000;
export const TIMEOUT_MS = 10_000;
/** A mistaken `Retry-After` must not silence the webhook permanently. */
const MAX_PAUSE_MS = 3_600_000;

/** The receiver answered with an error status. */
export class WebhookRefusal extends OperationalError {
  /** The `Retry-After` header. */
  readonly retryAfter: string | null;

  constructor(message: string, retryAfter: string | null) {
    super("unavailable", message);
    this.retryAfter = retryAfter;
  }
}

export interface Reading extends Findings {
  readonly cluster: string;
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
  readonly send: (post: Post, signal: AbortSignal) => Promise<void>;
  /** For a `send` that makes several attempts. */
  readonly timeoutMs?: number;
  /** Present if the receiver is a chat. */
  readonly chat?: Chat | undefined;
}

interface Chat {
  /** It has just replaced another receiver, and so lacks the open problems. */
  readonly isNew: boolean;
  readonly incidents: () => readonly Incident[];
}

/** Sends the beginning and the end of each problem, at most one per second, and retries failures. */
export async function runWebhook(
  { clock, log, read, send, chat, timeoutMs = TIMEOUT_MS }: WebhookDeps,
  signal: AbortSignal,
): Promise<void> {
  const notices = new Notices();
  let wasLeading: boolean | undefined;
  while (!signal.aborted) {
    let pauseMs = 0;
    try {
      const reading = await read(signal);
      const { cluster, problems, sites = [], covers, shared } = reading;
      const nowMs = clock.monotonicMs();
      const repeats = !chat || (chat.isNew && wasLeading === undefined);
      if (shared && !wasLeading) notices.inherit(shared.problems, nowMs, clock.wallMs(), repeats);
      wasLeading = shared !== undefined;
      const past = chat && shared ? pastOutages(chat.incidents(), clock.wallMs()) : [];
      // Only a chat gets the notice of newer images: another receiver may raise an alarm for each post.
      const alerts = problems.filter(({ key }) => key !== NEWER_IMAGES_KEY);
      notices.observe(chat ? [...chatTopics(reading), ...past] : alerts, covers, nowMs);
      const next = notices.take(nowMs);
      if (next) {
        const post = chat ? chatPost(cluster, next, sites) : problemPost(cluster, next);
        if (post) await withDeadline(clock, timeoutMs, signal, (deadline) => send(post, deadline));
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

export async function postJson(url: string, body: object, signal: AbortSignal): Promise<void> {
  checkOutcome(await sendRequest({ url, body: JSON.stringify(body) }, signal));
}

/** Throws unless the request has arrived. */
export function checkOutcome({ error, status, retryAfter }: AlertOutcome): void {
  if (error === "") return;
  if (status === 0) throw new OperationalError("unavailable", error);
  throw new WebhookRefusal(error, retryAfter || null);
}
