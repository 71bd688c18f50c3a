import { Condition } from "../../../system/async/condition.ts";
import { precondition } from "../../../manager/validation/refuse.ts";

/** Lets one command at a time work on a volume. Only the leader runs commands, so memory suffices. */
export class VolumeLocks {
  /** By volume name. True for a command, and false for the leader's own brief work. */
  readonly #isCommand = new Map<string, boolean>();
  readonly #released = new Condition();
  readonly #onCommandEnd: () => void;

  constructor(onCommandEnd: () => void) {
    this.#onCommandEnd = onCommandEnd;
  }

  /** Returns a function that unlocks, once. Throws if another command has one of the volumes. */
  async lock(names: readonly string[], signal: AbortSignal): Promise<() => void> {
    while (names.some((name) => this.#isCommand.get(name) === false)) {
      await this.#released.wait(signal);
      signal.throwIfAborted();
    }
    const busy = names.find((name) => this.#isCommand.has(name));
    if (busy !== undefined)
      precondition(`another command is working on volume ${busy}: wait until it ends`);
    for (const name of names) this.#isCommand.set(name, true);
    let isLocked = true;
    return () => {
      if (!isLocked) return;
      isLocked = false;
      for (const name of names) this.#isCommand.delete(name);
      this.#onCommandEnd();
    };
  }

  /** True while a command works on the volume. */
  has(name: string): boolean {
    return this.#isCommand.get(name) === true;
  }

  async whileLocked<T>(
    names: readonly string[],
    signal: AbortSignal,
    work: () => Promise<T>,
  ): Promise<T> {
    const unlock = await this.lock(names, signal);
    return work().finally(unlock);
  }

  /** Runs the leader's own work, unless a command has the volume. */
  async ifIdle(name: string, work: () => Promise<unknown>): Promise<void> {
    if (this.#isCommand.has(name)) return;
    this.#isCommand.set(name, false);
    await work().finally(() => {
      this.#isCommand.delete(name);
      this.#released.changed();
    });
  }
}
