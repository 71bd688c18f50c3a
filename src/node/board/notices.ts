import { shortened } from "../../base/text.ts";
import { isSickHostKey } from "../../manager/board/problems/sick-host-problems.ts";
import type { Problem } from "../../model/board/messages.ts";
import type { AnnouncedProblem } from "../../model/generated/types.ts";
import { LASTING_MS, siteIn, type Topic } from "../alerts/chat-topics.ts";

/** Shorter problems, such as an election, are not sent. */
const SETTLE_MS = 5000;
/** Planned work that takes longer may be stuck, or its command may have been killed. */
const PLANNED_MS = 120_000;
/** A problem has ended once it has been absent for this long. */
const END_MS = 30_000;
/** A problem that returns within this time must then be absent for as long, so it cannot flood the receiver. */
const RELAPSE_MS = 5 * 60_000;
/** A new stage is posted once it has lasted this long. */
const STAGE_MS = 30_000;
const DAY_MS = 86_400_000;
export const RETRY_MS = 15_000;
/** The announced problems must fit into one transaction. */
const MAX_ANNOUNCED = 200;
const MAX_TITLE_LENGTH = 200;

export interface Notice {
  readonly problem: Problem;
  /** Further sites that have failed or returned at about the same time. */
  readonly others: readonly Problem[];
  readonly isReminder?: boolean;
  /** Present if the problem has ended. */
  readonly lastedMs?: number;
}

interface Entry {
  problem: Topic;
  sinceMs: number;
  seenMs: number;
  /** Like `seenMs`, but not as the consequence of another problem. */
  openMs?: number;
  /** Earliest time of the next attempt. */
  dueMs: number;
  isSent: boolean;
  /** Sent only by an earlier leader, which may have had another receiver. */
  isInherited?: boolean;
  readonly endAfterMs: number;
  /** Its age at the latest post, in whole days. A new leader can derive that. */
  sentDay: number;
  readonly sentStages: Set<string | undefined>;
  stageSinceMs: number;
  /** The latest time at which the post of another topic covered it. */
  coveredMs?: number;
}

/** Decides which problems the webhook has to announce, and which it has to call ended. */
export class Notices {
  readonly #entries = new Map<string, Entry>();
  /** Times of the ends within `RELAPSE_MS`, by key. */
  readonly #endedMs = new Map<string, number>();

  /** Takes over the problems that earlier leaders have announced, so that their ends are sent. `repeats` also sends the open ones again. */
  inherit(
    announced: readonly AnnouncedProblem[],
    nowMs: number,
    wallMs: number,
    repeats: boolean,
  ): void {
    for (const { key, title, sinceMs } of announced) {
      const entry = this.#add({ key, title, tone: "waiting", detail: "" }, nowMs);
      entry.sinceMs -= Math.max(0, wallMs - sinceMs);
      Object.assign(entry, { isSent: true, isInherited: repeats, sentDay: dayOf(entry, nowMs) });
    }
  }

  /** Lists the problems whose end has yet to be sent. */
  announced(nowMs: number, wallMs: number): readonly AnnouncedProblem[] {
    return [...this.#entries.values()]
      .filter(({ isSent }) => isSent)
      .slice(0, MAX_ANNOUNCED)
      .map(({ problem: { key, title }, sinceMs }) => ({
        key,
        title: shortened(title, MAX_TITLE_LENGTH),
        sinceMs: Math.max(0, Math.round(wallMs - (nowMs - sinceMs))),
      }));
  }

  /** `covers` is true for the keys that `problems` would have if they were open. */
  observe(problems: readonly Topic[], covers: (key: string) => boolean, nowMs: number): void {
    for (const [key, atMs] of this.#endedMs)
      if (nowMs - atMs > RELAPSE_MS) this.#endedMs.delete(key);
    for (const problem of problems) {
      const entry = this.#entries.get(problem.key) ?? this.#add(problem, nowMs);
      if (problem.stage !== entry.problem.stage) entry.stageSinceMs = nowMs;
      if (entry.isSent && entry.openMs === undefined) entry.sentStages.add(problem.stage);
      if (problem.coveredBy?.some((key) => this.#entries.get(key)?.isSent)) entry.coveredMs = nowMs;
      Object.assign(entry, { problem, seenMs: nowMs, openMs: nowMs });
      if (problem.isPlanned && nowMs + SETTLE_MS <= entry.sinceMs + PLANNED_MS)
        entry.dueMs = Math.max(entry.dueMs, nowMs + SETTLE_MS);
      // A problem that was announced on its own lasts while it is the consequence of another.
      for (const { key } of problem.consequences ?? []) {
        const announced = this.#entries.get(key);
        if (announced?.isSent === true) announced.seenMs = nowMs;
      }
    }
    for (const [key, { seenMs, isSent }] of this.#entries)
      if (seenMs < nowMs && !(isSent && covers(key))) this.#entries.delete(key);
  }

  /** Returns the next notice to send. Unless it is confirmed, it is due again after `RETRY_MS`. */
  take(nowMs: number): Notice | undefined {
    const entries = [...this.#entries.values()];
    const due = entries.filter(({ dueMs }) => dueMs <= nowMs);
    const open = due.find((each) => reasonToPost(each, nowMs));
    const entry = open ?? due.find(({ seenMs, endAfterMs }) => nowMs - seenMs >= endAfterMs);
    if (!entry) return undefined;
    const reason = reasonToPost(entry, nowMs);
    const joins = (other: Entry): boolean => {
      if (!open) return nowMs - other.seenMs >= other.endAfterMs / 2;
      return (
        reasonToPost(other, nowMs) === reason && (!other.problem.isPlanned || other.dueMs <= nowMs)
      );
    };
    const joined = entries.filter(
      (each) => each !== entry && isSite(entry) && isSite(each) && joins(each),
    );
    for (const each of [entry, ...joined]) each.dueMs = nowMs + RETRY_MS;
    const notice = { problem: entry.problem, others: joined.map(({ problem }) => problem) };
    if (open) return { ...notice, isReminder: reason === "reminder" };
    const times = [entry, ...joined].map(({ sinceMs, seenMs }) => seenMs - sinceMs);
    return { ...notice, lastedMs: Math.max(...times) };
  }

  confirm({ problem, others, lastedMs }: Notice, nowMs: number): void {
    for (const { key } of [problem, ...others]) {
      const entry = this.#entries.get(key);
      if (lastedMs !== undefined) {
        this.#entries.delete(key);
        this.#endedMs.set(key, nowMs);
      } else if (entry) {
        Object.assign(entry, { isSent: true, isInherited: false, sentDay: dayOf(entry, nowMs) });
        entry.sentStages.add(entry.problem.stage);
      }
    }
  }

  #add(problem: Problem, nowMs: number): Entry {
    const endAfterMs = this.#endedMs.has(problem.key) ? RELAPSE_MS : END_MS;
    const dueMs = nowMs + (isSickHostKey(problem.key) ? 0 : SETTLE_MS);
    const times = { sinceMs: nowMs, seenMs: nowMs, stageSinceMs: nowMs, dueMs };
    const sentStages = new Set([undefined]);
    const entry = { problem, isSent: false, sentDay: 0, sentStages, endAfterMs, ...times };
    this.#entries.set(problem.key, entry);
    return entry;
  }
}

function reasonToPost(entry: Entry, nowMs: number): "new" | "worse" | "reminder" | undefined {
  const { problem, openMs, coveredMs = -Infinity } = entry;
  if (openMs !== nowMs || nowMs - coveredMs < LASTING_MS) return undefined;
  if (!entry.isSent) return nowMs - entry.sinceMs >= (problem.waitMs ?? 0) ? "new" : undefined;
  if (entry.isInherited) return "new";
  if (!entry.sentStages.has(problem.stage) && nowMs - entry.stageSinceMs >= STAGE_MS)
    return "worse";
  return problem.isDaily && dayOf(entry, nowMs) > entry.sentDay ? "reminder" : undefined;
}

function dayOf({ sinceMs }: Entry, nowMs: number): number {
  return Math.floor((nowMs - sinceMs) / DAY_MS);
}

function isSite({ problem }: Entry): boolean {
  return siteIn(problem.key) !== undefined;
}
