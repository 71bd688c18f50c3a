import { OperationalError } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";

/** Longer than the journal takes to record that they were rejected. */
const SETTLE_MS = 10_000;

/** Tasks that were assigned to this node before it changed its engine. They must not start on the new one. */
export class EarlierTasks {
  readonly #clock: Clock;
  readonly #onSettled: () => void;
  #awaitsAssignments: boolean;
  #ids: ReadonlySet<string> = new Set();

  /** `onSettled`: absent where the engine was not changed. It is called once a restart need not reject them again. */
  constructor(clock: Clock, onSettled: (() => void) | undefined) {
    this.#clock = clock;
    this.#onSettled = onSettled ?? (() => undefined);
    this.#awaitsAssignments = onSettled !== undefined;
  }

  /** Takes the first complete list of assignments, which managers made for the old engine. */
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
