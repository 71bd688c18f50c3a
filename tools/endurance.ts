// Runs deployments, jobs and log readers on real engines, without a restart. Needs root on Debian.
import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { prerequisites } from "../test/e2e/rig/prerequisites.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { collectingInstallation, readFigures } from "./endurance/figures.ts";
import { MIN_ROUNDS, levelsOf, levelsOff, type Series } from "./endurance/levels.ts";
import { startWorkload } from "./endurance/workload.ts";

/** The tolerances are absolute, so a faster machine must not do more work. */
const MIN_ROUND_MS = 30_000;

const command = new Command("endurance")
  .description("Check that memory, file descriptors, the store and the nftables rules level off.")
  .option("--minutes <n>", "duration", Number, 120)
  .parse();
const { minutes } = command.opts<{ readonly minutes: number }>();
if (!(minutes > 0)) command.error("--minutes must be a number above 0");
const missing = await prerequisites();
if (missing !== undefined) command.error(`This test ${missing}`);

const figures = new Map<string, Series>();
let endMs = performance.now() + minutes * 60_000;
// The rig's processes are detached, so they would survive Ctrl-C.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => (endMs = 0));

const failure = await run().catch(String);
printLevels();
const growing = [...figures].flatMap(([name, series]) => (levelsOff(series) ? [] : name));
if (failure !== undefined) command.error(failure);
if (growing.length > 0) command.error(`Still growing: ${growing.join("; ")}`);
console.log("Every figure levels off");

async function run(): Promise<undefined> {
  // The Raft log must reach its limit during the warm-up.
  const init = ["--snapshot-interval", "200"];
  const installation = collectingInstallation();
  await using cluster = await Cluster.up(
    { hosts: 3 },
    { managers: 2, nodes: 3, init, installation },
  );
  const follower = cluster.daemon(2);
  const runRound = await startWorkload(follower);
  let round = 0;
  while (performance.now() < endMs) {
    await Promise.all([runRound(++round), sleep(MIN_ROUND_MS)]);
    for (const [name, value, tolerance] of await readFigures(cluster, follower))
      figures.set(name, { values: [...(figures.get(name)?.values ?? []), value], tolerance });
    console.log(
      `round ${round}, ${Math.max(0, Math.ceil((endMs - performance.now()) / 60_000))} min left`,
    );
    if (round % MIN_ROUNDS === 0) printLevels();
  }
  if (endMs === 0) throw new Error("Interrupted");
  if (round < MIN_ROUNDS) throw new Error(`A verdict needs ${MIN_ROUNDS} rounds: raise --minutes`);
}

function printLevels(): void {
  const rows = [...figures].map(([name, series]) => {
    const [first, middle, last] = levelsOf(series.values).map((each) => Number(each.toFixed(1)));
    return [
      name,
      { "first third": first, middle, last, tolerance: series.tolerance, level: levelsOff(series) },
    ];
  });
  console.table(Object.fromEntries(rows));
}
