import { OperationalError } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";

/** Long enough for the journal to record the rejections. */
const SETTLE_MS = 10_000;

/** Tasks that were assigned to this node before it changed its engine. They must not start on the new one. */
export class EarlierTasks {
  readonly #clock: Clock;
  readonly #onSettled: () => void;
  #awaitsAssignments: boolean;
  #ids: ReadonlySet<string> = new Set();

  /**
   * `onSettled` is called once the rejections would survive a restart. Pass undefined if the engine
   * has not changed.
   */
  constructor(clock: Clock, onSettled: (() => void) | undefined) {
    this.#clock = clock;
    this.#onSettled = onSettled ?? (() => undefined);
    this.#awaitsAssignments = onSettled !== undefined;
  }

  /** Records the first complete assignment list, which the managers computed for the old engine. */
  onAssignments(taskIds: Iterable<string>): void {
    if (!this.#awaitsAssignments) return;
    this.#awaitsAssignments = false;
    this.#ids = new Set(taskIds);
    this.#clock.after(SETTLE_MS, this.#onSettled);
  }

  /** Throws if the task was assigned for the old engine. */
  check({ id }: Task): void {
    // Until the list arrives, all tasks are from the journal.
    if (!this.#awaitsAssignments && !this.#ids.has(id)) return;
    throw new OperationalError(
      "failedPrecondition",
      "this node has changed its engine since the task was assigned",
    );
  }
}
