import { NO_ENTRY, type Entry, type EntryId, type LogIndex, type Term } from "../core/messages.ts";

/** Run-length encoded terms of the stored entries. */
export class TermRuns {
  /** First entry of each term, in ascending order. */
  #runs: EntryId[] = [];

  reset(last: EntryId): void {
    this.#runs = [last];
  }

  /** `entries` replace everything from the first one's index on. */
  append(entries: readonly Entry[]): void {
    const [first] = entries;
    if (!first) return;
    while ((this.#runs.at(-1)?.index ?? 0) >= first.index) this.#runs.pop();
    let term = this.#runs.at(-1)?.term;
    for (const { term: next, index } of entries) {
      if (next !== term) this.#runs.push({ term: next, index });
      term = next;
    }
  }

  /** `index` must be a stored entry or the last compacted one. */
  termAt(index: LogIndex): Term {
    return this.#runs.findLast((run) => run.index <= index)?.term ?? NO_ENTRY.term;
  }

  /** Drops the runs that end before `index`. */
  compact(index: LogIndex): void {
    const from = this.#runs.findLastIndex((run) => run.index <= index);
    if (from > 0) this.#runs = this.#runs.slice(from);
  }
}
