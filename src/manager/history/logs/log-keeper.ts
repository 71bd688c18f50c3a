import { OperationalError } from "../../../base/errors.ts";
import type { LogPurge } from "../../../model/generated/types.ts";
import { childController, untilAborted } from "../../../system/async/deadline.ts";
import type { Log } from "../../../system/log.ts";
import { counter, gauge, type MetricFamily } from "../../../system/metrics.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import { followStore } from "../../../system/async/watch-store.ts";
import { LogCollector, type CollectorDeps } from "./log-collector.ts";
import { LOGS } from "./log-format.ts";
import { changesLogSettings, keepLogsMs, recordPurge } from "./log-settings.ts";

const RETRY_MS = 15_000;
const SERVICE_NAME = /^\w[\w.-]{0,99}$/;

interface KeeperDeps extends Omit<CollectorDeps, "onGap"> {
  readonly log: Log;
  /** Called after a failed write, which deleting old files may cure. */
  readonly onFailure: () => void;
}

/** Runs a collector on the leader while logs are to be kept, and a new one after each change of the settings. */
export class LogKeeper {
  readonly #deps: KeeperDeps;
  readonly #warning: RepeatedWarning;
  #collector: LogCollector | undefined;
  #gapCount = 0;
  #failureCount = 0;

  constructor(deps: KeeperDeps) {
    this.#deps = deps;
    this.#warning = new RepeatedWarning(deps.log, "cannot keep logs");
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store } = this.#deps;
    let wasOn = false;
    while (!signal.aborted) {
      const { controller, release } = childController(signal);
      using _commits = followStore(store, (changes) => {
        if (changes.some(changesLogSettings)) controller.abort();
      });
      const isOn = store.view(keepLogsMs) > 0;
      try {
        if (wasOn && !isOn) await this.#purge("");
        wasOn = isOn;
        await (isOn ? this.#collect(controller.signal) : untilAborted(controller.signal));
      } finally {
        release();
      }
    }
  }

  async purge(serviceName: string): Promise<LogPurge> {
    const { archive, store } = this.#deps;
    await archive.load();
    const isKnown =
      archive.folders(`${LOGS}${serviceName}@`).length > 0 ||
      store.view((tx) => tx.services.byName(serviceName)?.spec.annotations.name === serviceName);
    if (isKnown && SERVICE_NAME.test(serviceName)) return this.#purge(serviceName);
    throw new OperationalError(
      "notFound",
      "No logs are kept under that name: give a service's full name",
    );
  }

  metrics(): readonly MetricFamily[] {
    const waiting = this.#collector?.waitingCount ?? 0;
    return [
      counter("skein_kept_log_gaps_total", "Floods whose lines were not kept.", this.#gapCount),
      counter("skein_kept_log_failures_total", "Failed attempts to keep logs.", this.#failureCount),
      gauge("skein_kept_log_waiting_tasks", "Tasks whose logs are not read yet.", waiting),
    ];
  }

  async #purge(serviceName: string): Promise<LogPurge> {
    const { store, clock, archive } = this.#deps;
    // An earlier leader's clock may have been ahead.
    const newest = archive
      .stored(archive.folders(LOGS + (serviceName && `${serviceName}@`)))
      .at(-1);
    const purge = { serviceName, atMs: Math.max(Math.ceil(clock.wallMs()), newest?.startMs ?? 0) };
    await store.update((tx) => recordPurge(tx, purge));
    return purge;
  }

  async #collect(signal: AbortSignal): Promise<void> {
    this.#collector = new LogCollector({ ...this.#deps, onGap: () => this.#gapCount++ });
    try {
      await this.#collector.run(signal);
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof OperationalError)) throw error;
      this.#failureCount++;
      this.#warning.failed(error.message);
      this.#deps.onFailure();
      await this.#deps.clock.sleep(RETRY_MS, signal);
    } finally {
      this.#collector = undefined;
    }
  }
}
