// Load: busy
import test, { type ExecutionContext } from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { SUSPECT, adminDay, type Step } from "./admin-day.ts";
import { deployerWrites, workerWrites } from "./hostile-writes.ts";
import type { SharedCluster } from "./shared-cluster.ts";
import { commitSeed } from "../../random-runs/first-seed.ts";

const FIRST_SEED = commitSeed();
const SEEDS = 6;
let undisturbed: Promise<readonly Step[]> | undefined;

async function compare(
  t: ExecutionContext,
  writer: RegExp,
  interfere: (shop: SharedCluster) => Promise<void>,
): Promise<void> {
  t.timeout(1_200_000);
  const expected = await (undisturbed ??= adminDay(() => Promise.resolve()));
  t.deepEqual(
    expected.filter(({ code }) => code !== 0),
    [],
  );

  const steps = await adminDay(interfere);

  for (const [at, { line, code, text, protectedState }] of steps.entries()) {
    const same = expected.find((each) => each.line === line)!;
    if (code === 0) t.deepEqual(protectedState, same.protectedState, `after ${line}: ${text}`);
    else {
      t.log(`${line}: ${text.trim().split("\n").at(-1)}`);
      t.regex(text, writer, line);
      t.deepEqual(protectedState, steps[at - 1]!.protectedState, `after the refusal of ${line}`);
    }
  }
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
  test.serial(`a hostile deployer, seed ${seed}: steers none of an admin's commands`, async (t) => {
    const prng = new Prng(seed);
    await compare(t, /deployer token:ci/, (shop) => deployerWrites(shop, prng));
  });

  test.serial(`a hostile worker, seed ${seed}: steers none of an admin's commands`, async (t) => {
    const prng = new Prng(seed);
    await compare(t, new RegExp(SUSPECT), (shop) => workerWrites(shop, prng));
  });
}
