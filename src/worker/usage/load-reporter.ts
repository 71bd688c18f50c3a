import { messageOf } from "../../base/errors.ts";
import { makeUsageReport } from "../../model/generated/types.ts";
import { LOAD_INTERVAL_MS } from "../../model/labels/autoscaling.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { AutoscalingService } from "../../wire/generated/services.ts";
import {
  readAll,
  runningTasks,
  usageBetween,
  type ReadingDeps,
  type Readings,
} from "./readings.ts";

const TIMEOUT_MS = 10_000;

type Deps = ReadingDeps & Pick<Context, "log">;

/** Samples the tasks of autoscaled services every few seconds. Without one, it sets no timer. */
export class LoadReporter {
  readonly #deps: Deps;
  readonly #channel: Channel;
  readonly #wake = new Wake();
  #serviceIds: ReadonlySet<string> = new Set();
  #previous: Readings = new Map();

  constructor(deps: Deps, channel: Channel) {
    this.#deps = deps;
    this.#channel = channel;
  }

  /** The leader names the services, because a task keeps the labels that it was created with. */
  follow(serviceIds: readonly string[]): void {
    this.#serviceIds = new Set(serviceIds);
    if (serviceIds.length > 0) this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    while (!signal.aborted) {
      if (this.#serviceIds.size === 0) {
        this.#previous = new Map();
        await this.#wake.wait(signal);
        continue;
      }
      const nextRound = clock.sleep(LOAD_INTERVAL_MS, signal);
      await withDeadline(clock, TIMEOUT_MS, signal, (deadline) => this.#report(deadline)).catch(
        (error: unknown) => log.debug("load was not reported", { reason: messageOf(error) }),
      );
      await nextRound;
    }
  }

  /** A task's first reading gives no sample: the average since its start may be days old. */
  async #report(signal: AbortSignal): Promise<void> {
    const running = runningTasks(this.#deps).filter(({ serviceId }) =>
      this.#serviceIds.has(serviceId),
    );
    const readings: Readings =
      running.length > 0 ? await readAll(this.#deps, running, signal) : new Map();
    const tasks = [...readings].flatMap(([id, now]) => {
      const before = this.#previous.get(id);
      return before ? usageBetween(id, before, now) : [];
    });
    this.#previous = readings;
    if (tasks.length === 0) return;
    await this.#channel.unary(AutoscalingService.ReportLoad, makeUsageReport({ tasks }), {
      signal,
    });
  }
}
