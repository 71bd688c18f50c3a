import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import test, { type ExecutionContext } from "ava";

/**
 * Runs `scenario` for `count` seeds. The environment variable SEEDS overrides the count, and SEED
 * selects a single seed. A failure prints the replay command.
 */
export async function forSeeds(
  t: ExecutionContext,
  count: number,
  scenario: (seed: number) => void | Promise<void>,
): Promise<void> {
  for (const seed of seedsOf(t.title, count)) {
    try {
      await scenario(seed);
    } catch (error) {
      t.log(replayCommand(seed, t.title));
      throw error;
    }
  }
  t.pass();
}

/** `SEED=7 npx ava build/test/raft/election.sim.test.js --match='…'`. */
export function replayCommand(seed: number, title: string): string {
  const file = relative(process.cwd(), fileURLToPath(test.meta.file));
  return `SEED=${seed} npx ava ${file} --match='${title.replaceAll("'", "'\\\\''")}'`;
}

/**
 * Seeds start at 1, or at a hash of SEEDS_FROM (a number or a commit), so that nightly runs cover
 * new seeds.
 */
function seedsOf(title: string, count: number): readonly number[] {
  const only = process.env["SEED"];
  if (only !== undefined) return [Number(only)];
  const seedCount = Number(process.env["SEEDS"] ?? count);
  if (!Number.isInteger(seedCount) || seedCount < 1)
    throw new Error(`SEEDS=${process.env["SEEDS"] ?? ""}: it must be a count of at least 1`);
  const from = process.env["SEEDS_FROM"];
  const base = from === undefined ? 0 : hash(`${from} ${title}`);
  return Array.from({ length: seedCount }, (_, index) => base + index + 1);
}

function hash(text: string): number {
  let value = 0;
  for (let index = 0; index < text.length; index++) {
    value = (Math.imul(value, 31) + text.charCodeAt(index)) >>> 0;
  }
  return value;
}
