// Load: busy
import { commitSeed } from "../../random-runs/first-seed.ts";
import { rigTests } from "../rig/guard.ts";
import { EVENTS, eventsNamed, scheduleOf } from "./events/list.ts";
import { rentHosts } from "./install.ts";
import { newFolder, runYear } from "./run.ts";
import { tableOf, type StepResult } from "./table.ts";

const rigTest = await rigTests();

const NAMES = Object.keys(EVENTS);
const SEED = commitSeed();

rigTest(`year: no event of seed ${SEED} costs the visitors more than it may`, async (t) => {
  t.timeout(5_400_000);
  const events = eventsNamed(scheduleOf(SEED, NAMES, NAMES.length));
  const folder = newFolder();
  const results: StepResult[] = [];
  t.log(`Commands and logs: ${folder}`);
  await using scene = await rentHosts(process.execPath);

  for await (const result of runYear(scene, { seed: SEED, events, folder })) results.push(result);

  t.log(tableOf(results));
  t.deepEqual(
    results.filter(({ findings }) => findings.length > 0),
    [],
  );
});
