// Runs Postgres on real engines through random outages. Needs root on Debian.
import { Command } from "commander";
import { randomFaults } from "../test/e2e/postgres/faults.ts";
import { PostgresScene } from "../test/e2e/postgres/scene.ts";
import { prerequisites } from "../test/e2e/rig/prerequisites.ts";
import { positiveInteger } from "./positive-integer.ts";

const command = new Command("outages")
  .description("Check that outages lose no row of Postgres and restart no healthy server.")
  .option("--faults <n>", "number of faults", positiveInteger, 30)
  .option("--seed <n>", "seed for the faults", positiveInteger, 1 + (Date.now() % 1_000_000))
  .parse();
const { faults, seed } = command.opts<{ readonly faults: number; readonly seed: number }>();

const missing = await prerequisites();
if (missing !== undefined) command.error(`This test ${missing}`);

// The rig's processes are detached, so they would survive Ctrl-C.
const interrupt = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());

console.log(`To repeat these faults: npm run e2e:outages -- --seed ${seed} --faults ${faults}`);
try {
  const count = await run(interrupt.signal);
  console.log(`${faults} faults, ${count} violations`);
  process.exitCode = count === 0 ? 0 : 1;
} catch (error) {
  console.error(interrupt.signal.aborted ? "Interrupted" : String(error));
  process.exitCode = 1;
}

/** Returns the number of violations. */
async function run(signal: AbortSignal): Promise<number> {
  await using scene = await PostgresScene.up();
  let count = 0;
  for (const [index, fault] of randomFaults(seed, faults).entries()) {
    const time = new Date().toISOString().slice(11, 19);
    const { kind, role, seconds } = fault;
    console.log(`${time} ${index + 1}/${faults} ${kind} of the ${role} for ${seconds} s`);
    const { summary, violations } = await scene.endure(fault, signal);
    console.log(`  ${violations.length === 0 ? "✔" : "✘"} ${summary}`);
    for (const violation of violations) console.log(`    ${violation}`);
    count += violations.length;
  }
  return count;
}
