// Load: alone
import { commitSeed } from "../../random-runs/first-seed.ts";
import { rigTests } from "../rig/guard.ts";
import { EVENTS, busyEventsNamed, scheduleOf } from "./events/list.ts";
import { rentHosts } from "./install.ts";
import { newFolder, runYear } from "./run.ts";
import { tableOf, type StepResult } from "./table.ts";

const rigTest = await rigTests();

const NAMES = Object.keys(EVENTS);
const SEED = commitSeed();
const STEPS = 10;

rigTest(
  `year: on a busy site, none of ${STEPS} events of seed ${SEED} costs more than it may`,
  async (t) => {
    t.timeout(5_400_000);
    const events = busyEventsNamed(scheduleOf(SEED, NAMES, STEPS));
    const folder = newFolder();
    const results: StepResult[] = [];
    t.log(`Commands and logs: ${folder}`);
    await using scene = await rentHosts(process.execPath);

    for await (const result of runYear(scene, { seed: SEED, events, folder, isBusy: true }))
      results.push(result);

    t.log(tableOf(results));
    t.deepEqual(
      results.filter(({ findings }) => findings.length > 0),
      [],
    );
  },
);
