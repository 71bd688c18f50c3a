import type { Timestamp } from "../../model/generated/types.ts";
import { compareTimes } from "../../model/log-position.ts";
import type { Clock } from "../clock.ts";

/** Memory for the lines of one reader. When it is full, the older half is passed on. */
export const MAX_HELD_BYTES = 8 << 20;
/** Estimated memory of a held line without its text. */
const LINE_OVERHEAD_BYTES = 500;
/** A source that hangs must not hide the lines of the others for longer. */
const MAX_SILENCE_MS = 10_000;
const EARLIEST: Timestamp = { seconds: 0, nanos: 0 };

export interface TimedLine<T> {
  readonly value: T;
  /** The lines of one source keep their order, also if its clock jumps back. */
  readonly source: string;
  /** If undefined, the line directly follows its source's previous one, as a line's chunks must. */
  readonly at: Timestamp | undefined;
  readonly bytes: number;
}

/**
 * Sorts log lines by time in bounded memory. The newest line always comes last. Beyond
 * `MAX_HELD_BYTES`, only the newest lines are sure to be sorted. A failure of `lines` is thrown after
 * the lines that have arrived.
 *
 * A merge would sort everything, but needs an open stream with its own buffers for each task.
 */
export async function* orderByTime<T>(
  lines: AsyncIterable<TimedLine<T>>,
  clock: Clock,
): AsyncGenerator<T> {
  const held = new HeldLines<T>();
  const iterator = lines[Symbol.asyncIterator]();
  try {
    for (;;) {
      const pending = iterator.next();
      if (await isOverdue(pending, clock)) yield* held.takeOldest(1);
      let next;
      try {
        next = await pending;
      } catch (error) {
        yield* held.takeOldest(0);
        throw error;
      }
      if (next.done === true) return yield* held.takeOldest(0);
      held.add(next.value);
      if (held.bytes > MAX_HELD_BYTES) yield* held.takeOldest(MAX_HELD_BYTES / 2);
    }
  } finally {
    // Not awaited: it queues behind a pending read, which only the caller's signal ends.
    iterator.return?.().catch(() => undefined);
  }
}

function isOverdue(pending: Promise<unknown>, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = clock.after(MAX_SILENCE_MS, () => resolve(true));
    const onSettled = (): void => {
      cancel();
      resolve(false);
    };
    pending.then(onSettled, onSettled);
  });
}

/** Lines that stay together share one key. */
interface SortKey {
  readonly at: Timestamp;
  /** Orders sources at equal times. */
  readonly rank: number;
  readonly source: string;
}

class HeldLines<T> {
  bytes = 0;
  readonly #lines: { readonly value: T; readonly key: SortKey; readonly bytes: number }[] = [];
  /** The last key of each source that has held lines. */
  readonly #lastKeys = new Map<string, SortKey>();
  #nextRank = 0;

  add({ value, source, at, bytes }: TimedLine<T>): void {
    const last = this.#lastKeys.get(source) ?? { at: EARLIEST, rank: this.#nextRank++, source };
    const key = at && compareTimes(at, last.at) > 0 ? { at, rank: last.rank, source } : last;
    this.#lastKeys.set(source, key);
    this.#lines.push({ value, key, bytes: bytes + LINE_OVERHEAD_BYTES });
    this.bytes += bytes + LINE_OVERHEAD_BYTES;
  }

  /** Removes and returns all but the newest lines that together reach `keptBytes`. */
  takeOldest(keptBytes: number): readonly T[] {
    const lines = this.#lines;
    lines.sort(({ key: a }, { key: b }) => compareTimes(a.at, b.at) || a.rank - b.rank);
    let kept = 0;
    const cut = lines.findLastIndex(({ bytes }) => (kept += bytes) - bytes >= keptBytes) + 1;
    // Keep the chunks of a line together, unless that would free no memory.
    const lineStart = lines.findIndex(({ key }) => key === lines[cut]?.key);
    const taken = lines.splice(0, lineStart > 0 ? lineStart : cut);
    for (const { bytes } of taken) this.bytes -= bytes;
    this.#lastKeys.clear();
    for (const { key } of lines) this.#lastKeys.set(key.source, key);
    return taken.map(({ value }) => value);
  }
}
