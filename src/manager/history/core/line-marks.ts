import type { LogMessage, Timestamp } from "../../../model/generated/types.ts";

/** A line's place in one stream of a task. `ordinal` counts the earlier lines with the same time. */
export type Mark = readonly [seconds: number, nanos: number, ordinal: number];
/** The last mark of each stream. */
export type Marks = Readonly<Record<number, Mark>>;

/** The engine stamps stdout and stderr separately, so it may store them slightly out of order. */
const OVERLAP_SECONDS = 1;
const REMEMBERED_LINES = 256;
const NEWLINE = 0x0a;

export function compareMarks(left: Mark, right: Mark): number {
  return left[0] - right[0] || left[1] - right[1] || left[2] - right[2];
}

interface StreamState {
  received?: Mark;
  isReplaying: boolean;
  /** Times of the last lines. */
  readonly recent: Set<string>;
}

/**
 * Gives each line of a task its mark, and recognizes repeated lines: those of a new request, and
 * those that an engine sends again when it rotates a log. A clock that jumps back hides no line.
 */
export class LineMarks {
  readonly #last: Record<number, Mark>;
  readonly #streams = new Map<number, StreamState>();

  constructor(last: Marks = {}) {
    this.#last = { ...last };
  }

  /** Call it for each request. Returns the time from which to read, if a line is known. */
  resume(): Timestamp | undefined {
    this.#streams.clear();
    const seconds = Math.max(...Object.values(this.#last).map(([each]) => each));
    return seconds > 0 ? { seconds: seconds - OVERLAP_SECONDS, nanos: 0 } : undefined;
  }

  /** Returns undefined for a repeated line. */
  next({ timestamp, stream, data }: LogMessage): Mark | undefined {
    const { seconds = 0, nanos = 0 } = timestamp ?? {};
    const state = this.#streams.get(stream) ?? { isReplaying: true, recent: new Set<string>() };
    this.#streams.set(stream, state);
    // The chunks of a long line share their time, and so may the lines of a clock with milliseconds.
    if (nanos % 1000 !== 0 && isRepeated(state.recent, `${seconds}.${nanos}`, data))
      return undefined;
    const { received } = state;
    const isSameTime = received?.[0] === seconds && received[1] === nanos;
    const mark: Mark = [seconds, nanos, isSameTime ? received[2] + 1 : 0];
    state.received = mark;
    const last = this.#last[stream];
    if (state.isReplaying && last && compareMarks(mark, last) <= 0) return undefined;
    state.isReplaying = false;
    return (this.#last[stream] = mark);
  }
}

function isRepeated(recent: Set<string>, time: string, data: Uint8Array): boolean {
  if (data.at(-1) !== NEWLINE) return false;
  const key = `${time} ${data.reduce((sum, byte) => (sum * 31 + byte) | 0, 0)}`;
  if (recent.has(key)) return true;
  const [oldest = ""] = recent;
  if (recent.add(key).size > REMEMBERED_LINES) recent.delete(oldest);
  return false;
}
