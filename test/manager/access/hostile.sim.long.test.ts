// Load: busy
import test, { type ExecutionContext } from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { stackOf } from "../../../src/model/access/rules/scope.ts";
import { routeName, routesOf } from "../../../src/model/proxy/routes.ts";
import { SUSPECT, adminDay, type Step } from "./admin-day.ts";
import { FREE, adminsState, previewerWrites, production } from "./hostile-previews.ts";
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

  test.serial(
    `a hostile token for previews, seed ${seed}: gets only free names, and those below its domain`,
    async (t) => {
      await using shop = await production();
      const prng = new Prng(seed);
      const before = adminsState(shop);

      for (let round = 0; round < 3; round++) await previewerWrites(shop, prng);

      t.deepEqual(adminsState(shop), before);
      const specs = shop.cluster.view((tx) => tx.services.all().map(({ spec }) => spec));
      for (const stack of FREE) {
        const own = specs.filter(({ annotations }) => stackOf(annotations) === stack);
        t.not(own.length, 0);
        for (const spec of own) {
          t.regex(routesOf(spec).map(routeName).join(), /^\w+\.pr\.example\.org$/);
          t.true(spec.task.container?.mounts.every(({ source }) => source.startsWith(`${stack}_`)));
          t.deepEqual(spec.task.container?.secrets, []);
        }
      }
    },
  );

  test.serial(`a hostile worker, seed ${seed}: steers none of an admin's commands`, async (t) => {
    const prng = new Prng(seed);
    await compare(t, new RegExp(SUSPECT), (shop) => workerWrites(shop, prng));
  });
}
