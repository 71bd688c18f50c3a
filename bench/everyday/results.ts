import { exactMedian } from "../swarm/statistics.ts";
import { VARIANTS, type Variant } from "./workload.ts";

type Row = Partial<
  Record<Variant, { readonly median: number; readonly runs: readonly number[] }>
> & {
  skeinOverDocker?: number;
};

/** Samples by row and variant. A row's name ends with its unit. */
export class Results {
  readonly #rows = new Map<string, Row>();
  readonly #print: (text: string) => void;

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  add(name: string, variant: Variant, value: number): void {
    const row = this.#rows.get(name) ?? {};
    const runs = [...(row[variant]?.runs ?? []), rounded(value)];
    row[variant] = { median: rounded(exactMedian(runs)), runs };
    if (row.skein && row.docker)
      row.skeinOverDocker = rounded(row.skein.median / row.docker.median);
    this.#rows.set(name, row);
    this.#print(`${variant}: ${name}: ${rounded(value)}`);
  }

  rows(): Readonly<Record<string, Row>> {
    return Object.fromEntries(this.#rows);
  }

  /** Returns the medians as a Markdown table. */
  table(): string {
    const header = ["", ...VARIANTS, "skein / docker"];
    const rows = [...this.#rows].map(([name, row]) => [
      name,
      ...VARIANTS.map((variant) => row[variant]?.median),
      row.skeinOverDocker,
    ]);
    return [header, header.map(() => "---"), ...rows]
      .map((cells) => `| ${cells.join(" | ")} |`)
      .join("\n");
  }
}

function rounded(value: number): number {
  return Number(value.toPrecision(3));
}
