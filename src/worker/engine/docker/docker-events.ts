import { backoffMs } from "../../../base/backoff.ts";
import { messageOf } from "../../../base/errors.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Log } from "../../../system/log.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import type { StartListener } from "../engine.ts";
import { pathOf, type DockerHttp } from "./docker-http.ts";

/** Docker's label for the task a container runs. */
export const TASK_ID_LABEL = "com.docker.swarm.task.id";

/** Excludes exec events, which health checks may emit every second per container. */
const WATCHED_EVENTS = ["start", "kill", "die", "destroy", "unpause", "health_status"];
const BACKOFF = { firstMs: 100, maxMs: 2000 };
/** Wakes all watchers at this interval, in case an event was missed. */
const RESYNC_INTERVAL_MS = 30_000;
/** A resync inspects every container, so it waits this long for creates and starts to finish. */
const MAX_POSTPONE_MS = 10_000;
const POLL_MS = 1000;

export interface ContainerEvent {
  readonly taskId: string;
  readonly action: string;
}

interface EventsDeps extends Pick<Context, "clock" | "log"> {
  readonly http: DockerHttp;
  /** Value of `LABELS.owner` on this daemon's containers. */
  readonly owner: string;
  /** Called when the event stream breaks, which may mean that the engine has stopped. */
  readonly onLost: () => void;
  /** Called before watchers are woken. The event is undefined if events may have been missed. */
  readonly onEvent: (event: ContainerEvent | undefined) => void;
}

/**
 * Shares one engine event stream among all tasks. Events only wake watchers, which then inspect
 * their container, so a lost event causes a delay but no wrong state. All watchers are woken after
 * each disconnect and reconnect.
 */
export class DockerEvents {
  readonly #http: DockerHttp;
  readonly #owner: string;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #onLost: () => void;
  readonly #onEvent: EventsDeps["onEvent"];
  readonly #watchers = new Map<string, Set<Wake>>();
  readonly #startListeners = new Set<StartListener>();
  #isLost = false;
  #streamNumber = 0;

  constructor({ http, owner, clock, log, onLost, onEvent }: EventsDeps) {
    this.#http = http;
    this.#owner = owner;
    this.#clock = clock;
    this.#log = log;
    this.#onLost = onLost;
    this.#onEvent = onEvent;
  }

  /** True from the end of an event stream until the next one opens. */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Increases when an event stream ends. An engine cannot restart while it is unchanged. */
  get streamNumber(): number {
    return this.#streamNumber;
  }

  /**
   * Returns a `Wake` that is set on each event of the task's container. Call `release` when done.
   */
  watch(taskId: string): { readonly wake: Wake; readonly release: () => void } {
    const wake = new Wake();
    const wakes = this.#watchers.get(taskId) ?? new Set();
    wakes.add(wake);
    this.#watchers.set(taskId, wakes);
    return {
      wake,
      release: () => {
        wakes.delete(wake);
        if (wakes.size === 0 && this.#watchers.get(taskId) === wakes) this.#watchers.delete(taskId);
      },
    };
  }

  watchStarts(listener: StartListener): () => void {
    this.#startListeners.add(listener);
    return () => this.#startListeners.delete(listener);
  }

  /** Follows events until `signal` aborts, reconnecting when the engine restarts. */
  async run(signal: AbortSignal): Promise<void> {
    let failures = 0;
    const retryInMs = (): number => backoffMs(BACKOFF, failures + 1);
    const warning = new RepeatedWarning(this.#log, "engine events lost");
    while (!signal.aborted) {
      const stopResync = this.#startResync();
      try {
        await this.#follow(() => {
          failures = 0;
          warning.succeeded();
        }, signal);
      } catch (error) {
        if (!signal.aborted) warning.failed(messageOf(error), { retryInMs: retryInMs() });
      } finally {
        stopResync();
      }
      if (!signal.aborted) this.#onLost();
      this.#http.forgetVersion();
      await this.#clock.sleep(retryInMs(), signal);
      failures++;
    }
  }

  async #follow(onConnected: () => void, signal: AbortSignal): Promise<void> {
    const filters = JSON.stringify({
      type: ["container"],
      event: WATCHED_EVENTS,
      label: [TASK_ID_LABEL, `${LABELS.owner.key}=${this.#owner}`],
    });
    const events = await this.#http.stream({ path: pathOf("/events", { filters }) }, signal);
    onConnected();
    this.#isLost = false;
    this.#wakeAll();
    for (const listener of this.#startListeners) listener(undefined);
    try {
      for await (const event of events) {
        const taskId = event.at("Actor", "Attributes", TASK_ID_LABEL).text();
        const action = event.at("Action").text();
        this.#onEvent({ taskId, action });
        for (const wake of this.#watchers.get(taskId) ?? []) wake.set();
        if (action !== "start") continue;
        for (const listener of this.#startListeners) listener(taskId);
      }
    } finally {
      this.#streamNumber++;
      this.#isLost = !signal.aborted;
      if (this.#isLost) this.#wakeAll();
    }
  }

  #startResync(): () => void {
    let cancel = (): void => undefined;
    const resync = (waitedMs: number): void => {
      if (this.#http.isChanging && waitedMs < MAX_POSTPONE_MS) {
        cancel = this.#clock.after(POLL_MS, () => resync(waitedMs + POLL_MS));
        return;
      }
      this.#wakeAll();
      arm();
    };
    const arm = (): void => {
      cancel = this.#clock.after(RESYNC_INTERVAL_MS, () => resync(0));
    };
    arm();
    return () => cancel();
  }

  #wakeAll(): void {
    this.#onEvent(undefined);
    for (const wakes of this.#watchers.values()) for (const wake of wakes) wake.set();
  }
}
