import type {
  LogMessage,
  LogSelector,
  LogSubscriptionOptions,
  Timestamp,
} from "./generated/types.ts";

/** Names the task and host of a kept line, as in `web.1@host2`: both may be gone. */
export const ORIGIN_ATTRIBUTE = "kept-from";

export interface KeptLogQuery {
  readonly selector: LogSelector;
  readonly options: LogSubscriptionOptions;
  /** A deployer reads only the lines that were written in these stacks. */
  readonly stacks?: readonly string[] | undefined;
  /** Adds deleted tasks, and earlier services of the same name. Docker's CLI fails on their lines. */
  readonly withRemoved?: boolean;
}

/**
 * Position in one log stream: the latest timestamp and the number of lines read with that
 * timestamp.
 */
interface Cursor {
  readonly at: Timestamp;
  readonly count: number;
}

const SPARE_CURSORS = 32;

/**
 * Tracks a reader's position in task logs, so that it can resume without duplicates or gaps.
 *
 * Timestamps are ordered only within one stream of one task. They are compared only after `resume`,
 * so a worker's clock jumping backwards does not hide lines.
 */
export class LogPosition {
  readonly #cursors = new Map<string, Cursor>();
  /** Number of lines skipped at the cursor's timestamp, for each stream being replayed. */
  readonly #resuming = new Map<string, number>();
  #retainedCount = 0;

  /** True once the positions have doubled since `retain`. A reader may outlast any number of tasks. */
  get isCrowded(): boolean {
    return this.#cursors.size > 2 * this.#retainedCount + SPARE_CURSORS;
  }

  /** Forgets the tasks that no longer exist. */
  retain(exists: (taskId: string) => boolean): void {
    for (const key of this.#cursors.keys()) {
      if (exists(taskOf(key))) continue;
      this.#cursors.delete(key);
      this.#resuming.delete(key);
    }
    this.#retainedCount = this.#cursors.size;
  }

  /** Advances the position. Returns false if the message is a duplicate. */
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

  /** Starts skipping replayed lines of the specified tasks (default: all tasks). */
  resume(taskIds?: ReadonlySet<string>): void {
    for (const key of this.#cursors.keys()) {
      if (taskIds?.has(taskOf(key)) !== false) this.#resuming.set(key, 0);
    }
  }

  /** Returns the timestamp to resume from, or undefined if any of the tasks has no position yet. */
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

  /** Returns the earliest cursor time among the task's streams. */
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
