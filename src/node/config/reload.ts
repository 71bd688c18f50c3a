import { deepEqual } from "../../base/object/deep-equal.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import type { Log } from "../../system/log.ts";
import { onHangup } from "../../system/real/runtime.ts";
import type { DaemonOptions } from "./daemon-options.ts";
import { checkConfiguration } from "./check-config.ts";
import type { Configuration } from "./configuration.ts";

const RELOADABLE = /^(log-level|log-format|label|metrics-addr|backup-.+)$/;

/** Reloads the configuration on SIGHUP. An invalid file changes nothing. */
export class ConfigReloader {
  readonly #config: Configuration<DaemonOptions>;
  readonly #log: Log;
  readonly #values: Record<string, unknown>;

  constructor(config: Configuration<DaemonOptions>, log: Log) {
    this.#config = config;
    this.#log = log;
    this.#values = { ...config.values };
    this.#warnOfOverrides(config);
  }

  /** The values in effect, by flag name. */
  get values(): Readonly<Record<string, unknown>> {
    return this.#values;
  }

  /** `apply` must adopt all reloadable options, or throw and adopt none. */
  listen(apply: (options: DaemonOptions) => Promise<void>, signal: AbortSignal): void {
    const reloads = new SerialQueue();
    onHangup(() => {
      reloads
        .run(() => this.#reload(apply))
        .catch((error: unknown) => {
          this.#log.error("reload failed, keeping the previous configuration", { error });
        });
    }, signal);
  }

  async #reload(apply: (options: DaemonOptions) => Promise<void>): Promise<void> {
    const next = await this.#config.reload();
    await checkConfiguration(next);
    await apply(next.options);
    for (const [option, value] of Object.entries(next.values)) {
      if (RELOADABLE.test(option)) this.#values[option] = value;
      else if (!deepEqual(value, this.#values[option])) {
        this.#log.warn("changed option needs a restart", { option });
      }
    }
    this.#warnOfOverrides(next);
    this.#log.info("configuration reloaded", { path: next.path });
  }

  #warnOfOverrides({ overridden, path }: Configuration<DaemonOptions>): void {
    for (const option of overridden) {
      this.#log.warn("a flag overrides the configuration file", { option, path });
    }
  }
}
