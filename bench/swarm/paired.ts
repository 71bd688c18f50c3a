import { Prng } from "../../src/base/prng.ts";
import { exactMedian } from "./statistics.ts";

export type Side = 0 | 1;
export type Sample = [baseMs: number, otherMs: number];
export type Samples = Record<"wall" | "cpu", Sample[]>;

/** Share of further blocks that only fill the caches and warm up the compiler. */
const WARM_UP = 0.2;
const ORDERS = [
  [0, 1, 1, 0],
  [1, 0, 0, 1],
] as const;

/**
 * Runs blocks in the order ABBA or BAAB, which cancels drift. The choice is random, so that periodic
 * work such as garbage collection cannot favour one side.
 */
export async function alternate(
  blocks: number,
  work: (side: Side) => Promise<unknown>,
  cpuMs: (side: Side) => number,
): Promise<Samples> {
  const prng = new Prng(1);
  const samples: Samples = { wall: [], cpu: [] };
  for (let block = -Math.ceil(blocks * WARM_UP); block < blocks; block++) {
    const [wall, cpu]: [Sample, Sample] = [
      [0, 0],
      [0, 0],
    ];
    for (const side of prng.pick(ORDERS)) {
      const [startCpuMs, startMs] = [cpuMs(side), performance.now()];
      await work(side);
      wall[side] += (performance.now() - startMs) / 2;
      cpu[side] += (cpuMs(side) - startCpuMs) / 2;
    }
    if (block < 0) continue;
    samples.wall.push(wall);
    samples.cpu.push(cpu);
  }
  return samples;
}

/** The median of the blocks' ratios, with its 95 % confidence interval from their ranks. */
export function summaryOf(samples: readonly Sample[]): string {
  const added = samples
    .map(([base, other]) => 100 * (other / base - 1))
    .sort((left, right) => left - right);
  const rank = Math.max(0, Math.floor(added.length / 2 - Math.sqrt(added.length)));
  const [median, low, high] = [exactMedian(added), added[rank]!, added.at(-1 - rank)!].map((each) =>
    each.toFixed(1),
  );
  const baseMs = exactMedian(samples.map(([base]) => base)).toFixed(2);
  return `${median!} % (${low!} to ${high!}) added to ${baseMs} ms`;
}
