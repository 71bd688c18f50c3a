import type { Context } from "../../system/context.ts";
import type { Archive, ArchivedFile } from "./archive.ts";

/** Samples are kept as their means over this time. */
export const SAMPLE_PERIOD_MS = 300_000;
const DIGITS = 4;
/** A week of files for about 20 open charts. */
const MAX_CACHED = 4000;

export interface KeptSample {
  /** The start of the period. */
  readonly atMs: number;
  readonly values: readonly number[];
}

interface Period {
  readonly atMs: number;
  readonly sums: Map<string, { readonly count: number; readonly values: readonly number[] }>;
}

interface SampleDeps extends Pick<Context, "log"> {
  readonly archive: Archive;
  readonly isLeader: () => boolean;
}

/** A week of samples for charts. Any manager may add them; the leader's are written and copied. */
export class KeptSamples {
  readonly #deps: SampleDeps;
  readonly #periods = new Map<string, Period>();
  readonly #cache = new Map<string, readonly KeptSample[]>();

  constructor(deps: SampleDeps) {
    this.#deps = deps;
  }

  /** `series` is a word that names the meaning of the values. They are averaged, so pass rates, not counts. */
  add(series: string, atMs: number, rows: Iterable<readonly [string, readonly number[]]>): void {
    const startMs = atMs - (atMs % SAMPLE_PERIOD_MS);
    let period = this.#periods.get(series);
    if (period?.atMs !== startMs) {
      if (period && this.#deps.isLeader()) void this.#write(series, period);
      period = { atMs: startMs, sums: new Map() };
      this.#periods.set(series, period);
    }
    for (const [id, added] of rows) {
      const sum = period.sums.get(id);
      const values = added.map((value, at) => value + (sum?.values[at] ?? 0));
      period.sums.set(id, { count: (sum?.count ?? 0) + 1, values });
    }
  }

  /** Oldest first. Returns what it can if the disk fails. */
  async read(series: string, id: string, sinceMs = 0): Promise<readonly KeptSample[]> {
    const { archive, log } = this.#deps;
    const found = new Map<number, KeptSample>();
    try {
      await archive.load();
      for (const file of archive.since([`samples/${series}`], sinceMs))
        for (const sample of await this.#samplesIn(file, id)) found.set(sample.atMs, sample);
    } catch (error) {
      log.debug("cannot read samples", { error });
    }
    return [...found.values()]
      .filter(({ atMs }) => atMs >= sinceMs)
      .sort((left, right) => left.atMs - right.atMs);
  }

  /** Writes the unfinished periods, before the manager stops. A later write for a period replaces them. */
  async flush(): Promise<void> {
    for (const [series, period] of this.#periods) await this.#write(series, period);
    this.#periods.clear();
  }

  async #samplesIn(file: ArchivedFile, id: string): Promise<readonly KeptSample[]> {
    const key = `${file.name} ${file.size} ${id}`;
    const cached = this.#cache.get(key);
    if (cached) return cached;
    const samples: KeptSample[] = [];
    for await (const lines of this.#deps.archive.lines(file, `\t${JSON.stringify(id)}\t`)) {
      for (const line of lines) {
        const [atMs = 0, , ...values] = line.split("\t").map((each) => Number(each) || 0);
        samples.push({ atMs, values });
      }
    }
    if (this.#cache.size >= MAX_CACHED) this.#cache.clear();
    this.#cache.set(key, samples);
    return samples;
  }

  async #write(series: string, { atMs, sums }: Period): Promise<void> {
    const { archive, log } = this.#deps;
    const lines = [...sums].map(([id, { count, values }]) => {
      const means = values.map((sum) => Number((sum / count).toPrecision(DIGITS)));
      return [atMs, JSON.stringify(id), ...means].join("\t");
    });
    await archive
      .write(`samples/${series}`, () => lines)
      .catch((error: unknown) => log.warn("cannot keep samples", { error }));
  }
}
