import { errorCodeOf, OperationalError } from "../../../../base/errors.ts";
import { Counter } from "../../../../base/object/counter.ts";
import { VolumesService } from "../../../../wire/generated/services.ts";
import type { SiteStates } from "../../../../model/generated/types.ts";
import { Condition } from "../../../../system/async/condition.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import type { Clock } from "../../../../system/clock.ts";
import type { Channel } from "../../../../system/rpc.ts";
import {
  WAIT_LIMIT_MS,
  type Answer,
  type Asked,
  type Question,
} from "../../core/waits/protocol.ts";
import { SiteQueue } from "./site-queue.ts";

/** Requests that may wait for their sites on one node. A thousand take 35 MB in Caddy. */
export const MAX_WAITING = { site: 1000, node: 2000 };
/** A page that fails sooner waits until this age for the news that a host is down. */
export const NEWS_MS = 8000;
/** For the reply to a request that was slow itself, such as a large upload. */
const MIN_CONFIRM_MS = 40_000;
const RETRY_MS = 200;

const REFUSE: Answer = { verdict: "refuse" };

/** Answers the questions of this node's proxies, from what the leader says about their sites. */
export class WaitingRoom {
  readonly #clock: Clock;
  readonly #changed = new Condition();
  #away: ReadonlySet<string> = new Set();
  /** Absent without contact. */
  #leader: { readonly channel: Channel; readonly states: SiteStates } | undefined;
  /** When each site was last away. Entries outlast the requests of that time. */
  readonly #returnedMs = new Map<string, number>();
  /** By the site's service, as are the counters. No queue is empty. */
  readonly #queues = new Map<string, SiteQueue>();
  /** Requests in a queue, and pages that wait for news. */
  readonly #waiting = new Counter();
  #totalWaiting = 0;
  /** Replies that wait for their confirmation. They count only against their own site. */
  readonly #replies = new Counter();
  readonly #flagListeners = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Excludes the replies. */
  get size(): number {
    return this.#totalWaiting;
  }

  get awayIds(): ReadonlySet<string> {
    return this.#away;
  }

  /** The sites whose forms and failed pages must ask: those that are away, and those whose queue is leaving. */
  get flaggedIds(): ReadonlySet<string> {
    return new Set([...this.#away, ...this.#queues.keys()].filter((id) => this.#isFlagged(id)));
  }

  /** Calls `listener` whenever `flaggedIds` may have changed. Returns a function that unsubscribes. */
  watchFlags(listener: () => void): () => void {
    this.#flagListeners.add(listener);
    return () => this.#flagListeners.delete(listener);
  }

  update(channel: Channel, states: SiteStates): void {
    this.#leader = { channel, states };
    this.#setAway(states.awayIds);
  }

  /** The sites stay away: the next leader usually continues the failover. */
  loseLeader(): void {
    this.#leader = undefined;
    this.#applyStates();
  }

  /** Lets all requests pass, because no leader can say when a site is back. */
  forget(): void {
    this.#setAway([]);
  }

  /** `signal` aborts when the visitor leaves. */
  async answer(question: Question, asked: Asked, signal: AbortSignal): Promise<Answer> {
    const { serviceId } = asked;
    const startMs = this.#clock.monotonicMs() - asked.ageMs;
    if (question === "again") return this.#again(serviceId, startMs, signal);
    if (question === "enter") return this.#admit(serviceId, startMs, signal, false);
    // A request that has begun gets twice the room, because its refusal leaves the outcome unknown.
    const factor = question === "confirm" ? 2 : 1;
    if (this.#replies.get(serviceId) >= factor * MAX_WAITING.site) return REFUSE;
    if (question === "begin") return this.#admit(serviceId, startMs, signal, true);
    this.#replies.add(serviceId, 1);
    try {
      return await this.#confirm(asked, startMs, signal);
    } finally {
      this.#replies.add(serviceId, -1);
    }
  }

  async #again(serviceId: string, startMs: number, signal: AbortSignal): Promise<Answer> {
    const wasAway = (): boolean =>
      this.#isFlagged(serviceId) || (this.#returnedMs.get(serviceId) ?? -Infinity) >= startMs;
    if (!wasAway() && this.#hasRoom(serviceId))
      await this.#counted(serviceId, this.#until(wasAway, startMs + NEWS_MS, signal));
    if (!wasAway()) return { verdict: "none" };
    const answer = await this.#admit(serviceId, startMs, signal, false);
    return { ...answer, waitedMs: this.#clock.monotonicMs() - startMs };
  }

  async #admit(
    serviceId: string,
    startMs: number,
    signal: AbortSignal,
    confirms: boolean,
  ): Promise<Answer> {
    // Without an entry, the key was removed, and this proxy has yet to load that change.
    const go = (): Answer => ({
      verdict: "go",
      generation: confirms ? (this.#leader?.states.generations[serviceId] ?? "") : "",
    });
    const isOpen = (): boolean => this.#isOpen(serviceId, confirms);
    // A site that works never refuses a request for lack of room.
    if (!this.#hasRoom(serviceId)) return isOpen() ? go() : REFUSE;
    if (isOpen() && !this.#queues.get(serviceId)?.isCatchingUp) return go();
    let isReleased: boolean;
    // The site may close between the release and this continuation.
    do {
      const queue = this.#queueOf(serviceId, confirms);
      isReleased = await this.#counted(serviceId, queue.wait(startMs, signal));
    } while (isReleased && !isOpen());
    return { ...(isReleased ? go() : REFUSE), waitedMs: this.#clock.monotonicMs() - startMs };
  }

  async #confirm(
    { serviceId, generation }: Asked,
    startMs: number,
    signal: AbortSignal,
  ): Promise<Answer> {
    if (generation === "") return { verdict: "go" };
    const clock = this.#clock;
    const endMs = Math.max(startMs + WAIT_LIMIT_MS, clock.monotonicMs() + MIN_CONFIRM_MS);
    while (await this.#until(() => this.#leader !== undefined, endMs, signal)) {
      const channel = this.#leader?.channel;
      const leftMs = endMs - clock.monotonicMs();
      if (!channel || leftMs <= 0 || signal.aborted) break;
      try {
        await withDeadline(clock, leftMs, signal, (deadline) =>
          channel.unary(
            VolumesService.ConfirmWrites,
            { serviceId, generation },
            { signal: deadline },
          ),
        );
        return { verdict: "go" };
      } catch (error) {
        if (!(error instanceof OperationalError) && !signal.aborted) throw error;
        if (errorCodeOf(error) === "aborted") break;
      }
      await clock.sleep(RETRY_MS, signal);
    }
    return REFUSE;
  }

  #until(isDone: () => boolean, endMs: number, signal: AbortSignal): Promise<boolean> {
    const clock = this.#clock;
    return this.#changed.within(isDone, signal, { clock, ms: endMs - clock.monotonicMs() });
  }

  #setAway(ids: readonly string[]): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [id, atMs] of this.#returnedMs)
      if (nowMs - atMs > WAIT_LIMIT_MS) this.#returnedMs.delete(id);
    for (const id of this.#away) this.#returnedMs.set(id, nowMs);
    this.#away = new Set(ids);
    this.#applyStates();
  }

  #applyStates(): void {
    for (const [id, queue] of this.#queues) queue.setOpen(this.#isOpen(id, queue.needsLeader));
    this.#changed.changed();
    for (const listener of this.#flagListeners) listener();
  }

  #queueOf(serviceId: string, confirms: boolean): SiteQueue {
    const queue =
      this.#queues.get(serviceId) ??
      new SiteQueue(this.#clock, () => {
        this.#queues.delete(serviceId);
        // A page may have failed while the flag was still set.
        if (queue.isOpen) this.#returnedMs.set(serviceId, this.#clock.monotonicMs());
        this.#applyStates();
      });
    this.#queues.set(serviceId, queue);
    queue.needsLeader ||= confirms;
    queue.setOpen(this.#isOpen(serviceId, queue.needsLeader));
    return queue;
  }

  #isOpen(serviceId: string, needsLeader: boolean): boolean {
    return !this.#away.has(serviceId) && (!needsLeader || this.#leader !== undefined);
  }

  #isFlagged(serviceId: string): boolean {
    return this.#away.has(serviceId) || this.#queues.get(serviceId)?.isOpen === true;
  }

  #hasRoom(serviceId: string): boolean {
    return this.#waiting.get(serviceId) < MAX_WAITING.site && this.#totalWaiting < MAX_WAITING.node;
  }

  async #counted(serviceId: string, wait: Promise<boolean>): Promise<boolean> {
    this.#waiting.add(serviceId, 1);
    this.#totalWaiting++;
    try {
      return await wait;
    } finally {
      this.#waiting.add(serviceId, -1);
      this.#totalWaiting--;
    }
  }
}
