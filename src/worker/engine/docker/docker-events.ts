import { messageOf } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Log } from "../../../system/log.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import { Wake } from "../../../system/async/wake.ts";
import { OWNER_LABEL } from "./container-config.ts";
import { pathOf, type DockerHttp } from "./docker-http.ts";

/** Docker's label for the task a container runs. */
export const TASK_ID_LABEL = "com.docker.swarm.task.id";

/** Not those of every single health check: a container may have one a second. */
const WATCHED_EVENTS = ["start", "die", "destroy", "health_status"];
const RETRY_FIRST_MS = 100;
const RETRY_MAX_MS = 2000;
/** Everybody looks again this often, whatever the events say. */
const RESYNC_INTERVAL_MS = 30_000;

interface EventsDeps {
  readonly http: DockerHttp;
  /** As in the label of its containers. */
  readonly owner: string;
  readonly clock: Clock;
  readonly log: Log;
  /** Called when the stream of events breaks: the engine may have ended. */
  readonly onLost: () => void;
}

/**
 * One stream of the engine's events for all tasks. It only says "look again": whoever waits for a
 * task inspects it, so a lost event costs time and never correctness. After every reconnection all
 * look again, because what happened in between was not heard.
 */
export class DockerEvents {
  readonly #http: DockerHttp;
  readonly #owner: string;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #onLost: () => void;
  readonly #watchers = new Map<string, Set<Wake>>();

  constructor({ http, owner, clock, log, onLost }: EventsDeps) {
    this.#http = http;
    this.#owner = owner;
    this.#clock = clock;
    this.#log = log;
    this.#onLost = onLost;
  }

  /** Is woken when something happened to the task's container; call `release` when done with it. */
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

  /** Follows the engine's events until `signal` aborts, through any number of its restarts. */
  async run(signal: AbortSignal): Promise<void> {
    let retryInMs = RETRY_FIRST_MS;
    const warning = new RepeatedWarning(this.#log, "engine events lost");
    while (!signal.aborted) {
      const stopResync = this.#startResync();
      try {
        await this.#follow(() => {
          retryInMs = RETRY_FIRST_MS;
          warning.succeeded();
        }, signal);
      } catch (error) {
        if (!signal.aborted) warning.failed(messageOf(error), { retryInMs });
      } finally {
        stopResync();
      }
      if (!signal.aborted) this.#onLost();
      this.#http.forgetVersion();
      await this.#clock.sleep(retryInMs, signal);
      retryInMs = Math.min(2 * retryInMs, RETRY_MAX_MS);
    }
  }

  async #follow(onConnected: () => void, signal: AbortSignal): Promise<void> {
    const filters = JSON.stringify({
      type: ["container"],
      event: WATCHED_EVENTS,
      label: [TASK_ID_LABEL, `${OWNER_LABEL}=${this.#owner}`],
    });
    const events = await this.#http.stream({ path: pathOf("/events", { filters }) }, signal);
    onConnected();
    this.#wakeAll();
    for await (const event of events) {
      const taskId = event.at("Actor", "Attributes", TASK_ID_LABEL).text();
      for (const wake of this.#watchers.get(taskId) ?? []) wake.set();
    }
  }

  #startResync(): () => void {
    let cancel = (): void => undefined;
    const arm = (): void => {
      cancel = this.#clock.after(RESYNC_INTERVAL_MS, () => {
        this.#wakeAll();
        arm();
      });
    };
    arm();
    return () => cancel();
  }

  #wakeAll(): void {
    for (const wakes of this.#watchers.values()) for (const wake of wakes) wake.set();
  }
}
