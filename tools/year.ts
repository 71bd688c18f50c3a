// Puts a real cluster with a project through random events. Needs root on Debian, and micromamba.
import { Command, InvalidArgumentError } from "commander";
import { messageOf } from "../src/base/errors.ts";
import { onPath } from "../test/e2e/rig/prerequisites.ts";
import { secondsText } from "../test/e2e/year/costs.ts";
import { EVENTS, busyEventsNamed, eventsNamed, scheduleOf } from "../test/e2e/year/events/list.ts";
import { rentHosts } from "../test/e2e/year/install.ts";
import { newFolder, runYear } from "../test/e2e/year/run.ts";
import { tableOf, type StepResult } from "../test/e2e/year/table.ts";
import { positiveInteger } from "./positive-integer.ts";
import { prepareRigs } from "./test/prepare-rigs.ts";

const MAX_STEPS = 1000;
const NAMES = Object.keys(EVENTS);
const DESCRIBE_ENGINE = "docker info --format 'Docker {{.ServerVersion}} with {{.Driver}}'";

const command = new Command("year")
  .description("Judge releases, undos and failing hosts by what a project's visitors get.")
  .option("--seed <n>", "seed for the events", positiveInteger, 1 + (Date.now() % 1_000_000))
  .option(
    "--steps <n>",
    `number of events, up to ${MAX_STEPS} (default: each once)`,
    positiveInteger,
  )
  .option("--only <events>", `comma-separated, from: ${NAMES.join(", ")}`, eventNames)
  .option("--busy", "40 requests a second, a connection pool, 1 GB of data and five previews")
  .option("--list", "print the events in their order, and run nothing")
  .addHelpText("after", "\nExample:\n  npm run year -- --seed 7 --only reboot,power-cut --steps 6")
  .parse();
const options = command.opts<{
  seed: number;
  steps?: number;
  only?: string[];
  busy?: true;
  list?: true;
}>();
const { seed, only, busy: isBusy = false, steps = (only ?? NAMES).length } = options;
if (steps > MAX_STEPS) command.error(`error: --steps must be at most ${MAX_STEPS}`);
const events = scheduleOf(seed, only ?? NAMES, steps);
if (options.list) {
  console.log(events.join("\n"));
  process.exit();
}

const { node, env } = await prepareRigs();
const missing = env["RIG_UNAVAILABLE"];
if (missing !== undefined) command.error(`This test ${missing}`);
if (!(await onPath("micromamba"))) command.error("This test needs micromamba, for Postgres 18");

// The rig's processes are detached, so they would survive Ctrl-C.
const interrupt = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => interrupt.abort());

const folder = newFolder();
const selection = `${only ? ` --only ${only.join()}` : ""}${isBusy ? " --busy" : ""}`;
console.log(`To repeat these events: npm run year -- --seed ${seed} --steps ${steps}${selection}`);
console.log(`Installing three hosts. Commands and logs: ${folder}`);
const results: StepResult[] = [];
try {
  await using scene = await rentHosts(node);
  console.log(await scene.systems[0]!.sh(DESCRIBE_ENGINE));
  const named = (isBusy ? busyEventsNamed : eventsNamed)(events);
  const year = { seed, events: named, isBusy, folder, signal: interrupt.signal };
  for await (const result of runYear(scene, year)) {
    const { event, costs, findings } = result;
    const heading = `${findings.length === 0 ? "✔" : "✘"} ${results.push(result)}/${steps} ${event}`;
    console.log(
      `${heading}, after ${elapsed()}: ${costs.failed} failed, ${costs.lost} lost, ${secondsText(costs.waitMs)}`,
    );
    for (const { check, text } of findings) console.log(`    ${check}: ${text}`);
  }
} catch (error) {
  const reason = interrupt.signal.aborted ? "Interrupted" : messageOf(error);
  console.error(
    `✘ ${results.length + 1}/${steps} ${events[results.length]} was not completed: ${reason}`,
  );
}
const passed = results.filter(({ findings }) => findings.length === 0).length;
console.log(`\n${tableOf(results)}\n\n${passed} of ${steps} steps passed, in ${elapsed()}`);
process.exitCode = passed === steps ? 0 : 1;

function elapsed(): string {
  return `${(process.uptime() / 60).toFixed(1)} min`;
}

function eventNames(text: string, earlier: readonly string[] = []): readonly string[] {
  const names = text.split(",").map((name) => name.trim());
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown === undefined) return [...new Set([...earlier, ...names])];
  throw new InvalidArgumentError(`"${unknown}" is no event. Choose from: ${NAMES.join(", ")}.`);
}
