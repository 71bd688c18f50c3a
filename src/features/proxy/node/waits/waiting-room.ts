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

/** Requests that may wait on one node. A thousand take 35 MB in Caddy. */
export const MAX_WAITING = { site: 1000, node: 2000 };
/** An application that has just started would not survive all of them at once. */
const RELEASE_GAP_MS = 5;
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
  readonly #counts = new Counter();
  #total = 0;
  #releasedMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#total;
  }

  get awayIds(): ReadonlySet<string> {
    return this.#away;
  }

  update(channel: Channel, states: SiteStates): void {
    this.#leader = { channel, states };
    this.#setAway(states.awayIds);
  }

  /** The sites stay away: the next leader usually continues the failover. */
  loseLeader(): void {
    this.#leader = undefined;
  }

  /** Lets all requests pass, because no leader can say when a site is back. */
  forget(): void {
    this.#setAway([]);
  }

  /** `signal` aborts when the visitor leaves. */
  async answer(question: Question, asked: Asked, signal: AbortSignal): Promise<Answer> {
    const { serviceId } = asked;
    const count = this.#counts.get(serviceId);
    // A request that has begun gets twice the room, because its refusal leaves the outcome unknown.
    const factor = question === "confirm" ? 2 : 1;
    if (count >= factor * MAX_WAITING.site || this.#total >= factor * MAX_WAITING.node) {
      const isNeedless =
        !this.#away.has(serviceId) && (question === "again" || question === "enter");
      return isNeedless ? { verdict: "none" } : REFUSE;
    }
    this.#count(serviceId, 1);
    try {
      const startMs = this.#clock.monotonicMs() - asked.ageMs;
      if (question === "confirm") return await this.#confirm(asked, startMs, signal);
      if (question === "again") return await this.#again(serviceId, startMs, signal);
      return await this.#admit(serviceId, startMs, signal, question === "begin");
    } finally {
      this.#count(serviceId, -1);
    }
  }

  async #again(serviceId: string, startMs: number, signal: AbortSignal): Promise<Answer> {
    const wasAway = (): boolean =>
      this.#away.has(serviceId) || (this.#returnedMs.get(serviceId) ?? -Infinity) >= startMs;
    if (!(await this.#until(wasAway, startMs + NEWS_MS, signal))) return { verdict: "none" };
    const answer = await this.#admit(serviceId, startMs, signal, false);
    return { ...answer, waitedMs: this.#clock.monotonicMs() - startMs };
  }

  async #admit(
    serviceId: string,
    startMs: number,
    signal: AbortSignal,
    confirms: boolean,
  ): Promise<Answer> {
    const clock = this.#clock;
    const generationOf = (): string | undefined =>
      // Without an entry, the key was removed, and this proxy has yet to load that change.
      confirms ? this.#leader && (this.#leader.states.generations[serviceId] ?? "") : "";
    const isOpen = (): boolean => !this.#away.has(serviceId) && generationOf() !== undefined;
    const hasWaited = !isOpen();
    const waited = (): Pick<Answer, "waitedMs"> =>
      hasWaited ? { waitedMs: clock.monotonicMs() - startMs } : {};
    while (!isOpen()) {
      if (!(await this.#until(isOpen, startMs + WAIT_LIMIT_MS, signal)))
        return { ...REFUSE, ...waited() };
      this.#releasedMs = Math.max(clock.monotonicMs(), this.#releasedMs + RELEASE_GAP_MS);
      await clock.sleep(Math.max(0, this.#releasedMs - clock.monotonicMs()), signal);
    }
    return { verdict: "go", generation: generationOf() ?? "", ...waited() };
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
    this.#changed.changed();
  }

  #count(serviceId: string, change: number): void {
    this.#counts.add(serviceId, change);
    this.#total += change;
  }
}
