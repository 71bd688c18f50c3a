import type { Log, LogFields } from "./log.ts";

/**
 * Logs a failure as a warning once, then at `debug` until the reason changes or the operation
 * succeeds.
 */
export class RepeatedWarning {
  readonly #log: Log;
  readonly #message: string;
  #reason: string | undefined;

  constructor(log: Log, message: string) {
    this.#log = log;
    this.#message = message;
  }

  failed(reason: string, fields: LogFields = {}): void {
    const level = reason === this.#reason ? "debug" : "warn";
    this.#reason = reason;
    this.#log[level](this.#message, { ...fields, reason });
  }

  succeeded(): void {
    this.#reason = undefined;
  }
}
