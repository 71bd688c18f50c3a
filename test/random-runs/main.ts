/** `npm run sim`: runs one seed in detail, or many seeds on all cores. See test/simulator/README.md. */
import "../../bench/without-wrappers.ts";
import { availableParallelism } from "node:os";
import { Command, InvalidArgumentError } from "commander";
import { attempt } from "./attempt.ts";
import { PROFILES, profileOf, type Profile } from "./profiles.ts";
import { formatFailure, formatRun } from "./report.ts";
import { shrink } from "./shrink.ts";
import { runSweep } from "./sweep.ts";

/** Maximum number of runs spent shrinking a failure. */
const SHRINK_BUDGET = 60;
/** Stop after this many failures, since they probably share one cause. */
const MAX_FAILURES = 20;

const options = new Command("sim")
  .description("Simulates a cluster under seeded faults and checks its invariants.")
  .option("--profile <name>", "profile to run; `list` prints all profiles", "default")
  .option("--seed <n>", "run this seed", parseWholeNumber)
  .option("--steps <n>", "limit the fault phase to this many steps", parseWholeNumber)
  .option("--omit <list>", "fault kinds and step numbers to skip", parseList)
  .option("--seeds <count>", "number of seeds to run", parseWholeNumber)
  .option("--from <n>", "first seed for --seeds", parseWholeNumber, 1)
  .option("--jobs <n>", "number of worker processes", parseWholeNumber, availableParallelism())
  .option("--until-first", "stop at the first seed that fails")
  .option("--no-shrink", "do not minimize a failing run")
  .option("--log", "print the end of a failing run's log")
  .parse()
  .opts<{
    readonly profile: string;
    readonly seed?: number;
    readonly steps?: number;
    readonly omit?: readonly string[];
    readonly seeds?: number;
    readonly from: number;
    readonly jobs: number;
    readonly untilFirst?: boolean;
    readonly shrink: boolean;
    readonly log?: boolean;
  }>();

if (options.profile === "list") {
  for (const { name, about } of PROFILES) console.log(`${name.padEnd(12)}${about}`);
} else {
  const profile = profileOf(options.profile);
  const passed =
    options.seeds === undefined ? await runOne(profile) : await runMany(profile, options.seeds);
  process.exitCode = passed ? 0 : 1;
}

async function runOne(profile: Profile): Promise<boolean> {
  const { seed = Date.now() % 1_000_000, steps, omit } = options;
  const outcome = await attempt(profile, {
    seed,
    ...(steps === undefined ? {} : { steps }),
    ...(omit === undefined ? {} : { omit }),
  });
  if (outcome.error === undefined) {
    console.log(formatRun(profile, outcome.run));
    return true;
  }
  const shortest = options.shrink ? await shrink(profile, outcome, SHRINK_BUDGET) : outcome;
  console.log(formatFailure(profile, shortest, options.log === true));
  return false;
}

async function runMany(profile: Profile, count: number): Promise<boolean> {
  const { from, jobs } = options;
  const failures = options.untilFirst === true ? 1 : MAX_FAILURES;
  const sweep = { profile: profile.name, from, count, failures };
  const failed = await runSweep(sweep, Math.min(jobs, count), (line) => console.log(line));
  const [first] = failed;
  if (first === undefined) {
    console.log(`profile ${profile.name}, seeds ${from} to ${from + count - 1}: no violation`);
    return true;
  }
  const outcome = await attempt(profile, { seed: first.seed });
  const shortest = options.shrink ? await shrink(profile, outcome, SHRINK_BUDGET) : outcome;
  console.log(formatFailure(profile, shortest, options.log === true));
  console.log(`failed: ${failed.map(({ seed }) => seed).join(", ")}`);
  return false;
}

function parseWholeNumber(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new InvalidArgumentError("It must be a whole number.");
}

function parseList(text: string): readonly string[] {
  return text.split(",").filter((part) => part !== "");
}
