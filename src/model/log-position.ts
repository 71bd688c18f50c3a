import type { LogMessage, Timestamp } from "./generated/types.ts";

/** How far one stream of one task was read: its newest line, and how many lines bear that time. */
interface Cursor {
  readonly at: Timestamp;
  readonly count: number;
}

/**
 * How far somebody has read the logs of tasks, so that after an interruption he can ask for the rest
 * and pass over what he has seen: nothing twice, nothing missed.
 *
 * One program's stream bears times in order; its two streams, and those of two tasks, need not. Only
 * what comes after `resume` is compared: a clock that jumps back on a worker hides no line.
 */
export class LogPosition {
  readonly #cursors = new Map<string, Cursor>();
  /** Per stream that is being read again: how many lines of its mark's time were passed over. */
  readonly #resuming = new Map<string, number>();

  /** Whether the message is new to the reader; it counts as read from now on. */
  accept(message: LogMessage): boolean {
    const { timestamp: at } = message;
    if (at === undefined) return true;
    const key = streamKey(message);
    const cursor = this.#cursors.get(key);
    if (cursor !== undefined && this.#isRepeated(key, cursor, at)) return false;
    const isSame = cursor !== undefined && compareTimes(cursor.at, at) === 0;
    this.#cursors.set(key, { at, count: isSame ? cursor.count + 1 : 1 });
    return true;
  }

  /** What was read before an interruption may come again: of these tasks, or of all. */
  resume(taskIds?: ReadonlySet<string>): void {
    for (const key of this.#cursors.keys()) {
      if (taskIds?.has(taskOf(key)) !== false) this.#resuming.set(key, 0);
    }
  }

  /** Where to begin again for these tasks; undefined when one of them was never heard of. */
  since(taskIds: Iterable<string>): Timestamp | undefined {
    let earliest: Timestamp | undefined;
    for (const taskId of taskIds) {
      const newest = this.#earliestOf(taskId);
      if (newest === undefined) return undefined;
      if (earliest === undefined || compareTimes(newest, earliest) < 0) earliest = newest;
    }
    return earliest;
  }

  #isRepeated(key: string, cursor: Cursor, at: Timestamp): boolean {
    const skippedCount = this.#resuming.get(key);
    if (skippedCount === undefined) return false;
    const order = compareTimes(at, cursor.at);
    if (order < 0) return true;
    if (order === 0 && skippedCount < cursor.count) {
      this.#resuming.set(key, skippedCount + 1);
      return true;
    }
    this.#resuming.delete(key);
    return false;
  }

  /** The earlier end of the task's streams. */
  #earliestOf(taskId: string): Timestamp | undefined {
    let earliest: Timestamp | undefined;
    for (const [key, { at }] of this.#cursors) {
      if (taskOf(key) !== taskId) continue;
      if (earliest === undefined || compareTimes(at, earliest) < 0) earliest = at;
    }
    return earliest;
  }
}

/** Negative when `one` is before `other`. */
export function compareTimes(one: Timestamp, other: Timestamp): number {
  return one.seconds - other.seconds || one.nanos - other.nanos;
}

function streamKey({ context, stream }: LogMessage): string {
  return `${context?.taskId ?? ""}/${stream}`;
}

function taskOf(key: string): string {
  return key.slice(0, key.lastIndexOf("/"));
}
