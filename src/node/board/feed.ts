import { encodeEvent } from "../../api/board/event-stream.ts";
import { OperationalError } from "../../base/errors.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { Projection } from "../../manager/board/projection.ts";
import { summarize } from "../../manager/board/summary.ts";
import { revisedMs } from "../../manager/replicated-store/records/revision-records.ts";
import type { BoardUpdate, Overview } from "../../model/board/messages.ts";
import { EMPTY_STATE, compareNodes } from "../../model/board/state.ts";
import { Condition } from "../../system/async/condition.ts";
import type { BoardDeps } from "./board-deps.ts";
import { liveFacts } from "./live-facts.ts";

const FLUSH_MS = 250;
/** Interval of the search for problems, and of heartbeats on a quiet stream. */
const SUMMARY_MS = 1000;
/** The feed stops after this long without a reader. Clients that poll keep it running. */
const LINGER_MS = 30_000;
/** A viewer that falls further behind receives the full state again. */
const BACKLOG_EVENTS = 50;
const TASKS_PER_EVENT = 2000;

/**
 * Follows this manager's own store, so a leader change does not interrupt it. Each update is
 * computed and encoded once for all viewers.
 */
export class Feed {
  readonly #deps: BoardDeps;
  readonly #projection: Projection;
  readonly #lifetime = new AbortController();
  readonly #published = new Condition();
  readonly #backlog: Uint8Array[] = [];
  #eventCount = 0;
  #summary = EMPTY_STATE.summary;
  /** Counts the store's commits. The state at the feed's start is the first. */
  #commitCount = 1;
  #summarizedCount = 0;
  /** The count that the latest `overview` waits for. */
  #awaitedCount = 0;
  #readAtMs: number;

  constructor(deps: BoardDeps) {
    this.#deps = deps;
    const { store } = deps.manager;
    this.#readAtMs = deps.clock.monotonicMs();
    this.#projection = store.view((tx) => new Projection(tx, revisedMs));
    const unsubscribe = store.onCommit(({ changes }) => {
      this.#commitCount++;
      store.view((tx) => changes.forEach((change) => this.#projection.record(change, tx)));
    });
    void this.#run(this.#lifetime.signal)
      .catch((error: unknown) => deps.log.error("the board's feed failed", { error }))
      .finally(() => {
        unsubscribe();
        this.#lifetime.abort();
        this.#published.fail(
          new OperationalError("unavailable", "The board's feed has stopped: try again"),
        );
      });
  }

  get hasEnded(): boolean {
    return this.#lifetime.signal.aborted;
  }

  /** Includes every earlier commit, so that `top` shows the effect of the command before it. */
  async overview(signal: AbortSignal): Promise<Overview> {
    this.#readAtMs = this.#deps.clock.monotonicMs();
    const count = (this.#awaitedCount = this.#commitCount);
    await this.#published.until(() => this.#summarizedCount >= count, signal);
    return {
      summary: this.#summary,
      nodes: [...this.#projection.nodes.values()].sort(compareNodes),
      services: [...this.#projection.services.values()],
    };
  }

  /** Yields the full state, then every update. */
  async *events(signal: AbortSignal): AsyncGenerator<Uint8Array> {
    let sentCount = -Infinity;
    while (!signal.aborted && !this.hasEnded) {
      this.#readAtMs = this.#deps.clock.monotonicMs();
      if (this.#eventCount === 0 || sentCount === this.#eventCount) {
        await this.#published.wait(signal);
        continue;
      }
      const next = this.#backlog.at(sentCount - this.#eventCount);
      sentCount = next ? sentCount + 1 : this.#eventCount;
      if (next) yield next;
      else yield* this.#fullState(signal);
    }
  }

  async *#fullState(signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { clock } = this.#deps;
    const { nodes, services } = this.#projection;
    const tasks = [...this.#projection.tasks.values()];
    const part = { nowMs: clock.wallMs(), isPartial: true };
    yield encode({
      ...part,
      isReset: true,
      summary: this.#summary,
      nodes: [...nodes.values()],
      services: [...services.values()],
    });
    for (let at = 0; at < tasks.length; at += TASKS_PER_EVENT) {
      yield encode({ ...part, tasks: tasks.slice(at, at + TASKS_PER_EVENT) });
      await clock.sleep(0, signal);
    }
    yield encode({ nowMs: part.nowMs });
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { clock, manager, isCurrent, isWritable } = this.#deps;
    const projection = this.#projection;
    const facts = liveFacts(this.#deps, signal);
    await facts.load();
    let summaryDueMs = -Infinity;
    while (isCurrent() && clock.monotonicMs() - this.#readAtMs < LINGER_MS) {
      const delta = projection.isDirty
        ? manager.store.view((tx) => projection.flush(tx))
        : undefined;
      const nowMs = clock.wallMs();
      const isLoading = this.#eventCount === 0 && projection.isDirty;
      const isAwaited = this.#awaitedCount > this.#summarizedCount && !projection.isDirty;
      if (!isLoading && (isAwaited || clock.monotonicMs() >= summaryDueMs)) {
        this.#summarizedCount = this.#commitCount;
        summaryDueMs = clock.monotonicMs() + SUMMARY_MS;
        const summary = {
          ...manager.store.view((tx) => summarize({ tx, projection, facts, nowMs })),
          isWritable,
        };
        const isNew = !deepEqual(summary, this.#summary);
        this.#summary = summary;
        this.#publish({ nowMs, ...delta, ...(isNew && { summary }) });
      } else if (!isLoading && delta) this.#publish({ nowMs, ...delta });
      await clock.sleep(projection.isDirty ? 0 : FLUSH_MS, signal);
    }
  }

  #publish(update: BoardUpdate): void {
    if (this.#backlog.push(encode(update)) > BACKLOG_EVENTS) this.#backlog.shift();
    this.#eventCount++;
    this.#published.changed();
  }
}

const encode: (update: BoardUpdate) => Uint8Array = encodeEvent;
