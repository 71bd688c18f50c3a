// Load: busy
import type { HostsScene } from "../hosts/scene.ts";
import { LAST_RELEASE, releasedPackages } from "../release/builds.ts";
import { rigTests } from "../rig/guard.ts";
import { returnBeforeMigration } from "./events/data.ts";
import { eventsNamed } from "./events/list.ts";
import { rentHosts } from "./install.ts";
import { newFolder, runYear, type YearOptions } from "./run.ts";
import type { Step } from "./step.ts";
import { tableOf, type StepResult } from "./table.ts";

const rigTest = await rigTests();

const RELEASE = process.env["UPGRADE_FROM"] === "bfc91230" ? "bfc91230" : LAST_RELEASE;
const DATABASE = `docker ps -qf label=com.docker.swarm.service.name=shop_db |
  xargs -r docker inspect -f '{{.Id}} {{.State.StartedAt}}'`;

rigTest(
  `upgrade: from ${RELEASE} under visitors, the database keeps running, with every write and point`,
  async (t) => {
    t.timeout(1_800_000);
    const packages = await releasedPackages(RELEASE);
    await using scene = await rentHosts(process.execPath);
    await scene.installClient(`${packages}/..`, packages);
    let oldPointMs = 0;

    async function upgrade(step: Step): Promise<void> {
      const before = await databaseOf(scene);
      t.regex(before, /^\w+ \S+$/);
      t.deepEqual(await areOld(scene), [true, true, true]);
      oldPointMs = (await step.laptop.points()).at(-1)!.atMs;

      await scene.installClient();
      await step.laptop.must("upgrade --yes");
      await step.release(step.shop.change("web"));

      t.deepEqual(await areOld(scene), [false, false, false]);
      t.is(await databaseOf(scene), before);
    }

    const returnToOldPoint = (step: Step): Promise<void> => returnBeforeMigration(step, oldPointMs);

    const events: YearOptions["events"] = [
      ["old-points", { allowance: {}, run: takePoints }],
      ["upgrade", { allowance: {}, run: upgrade }],
      ...eventsNamed(["power-cut"]),
      [
        "undo-to-old-point",
        { allowance: { outageSeconds: 30, alerts: ["due"] }, run: returnToOldPoint },
      ],
    ];
    const folder = newFolder();
    t.log(`Commands and logs: ${folder}`);
    const results: StepResult[] = [];
    for await (const result of runYear(scene, { seed: 1, events, folder })) results.push(result);

    t.log(tableOf(results));
    // The first step ran on the old release, and bfc91230 fails requests in a deployment.
    const [old, ...upgraded] = results;
    t.is(old!.costs.lost, 0);
    t.deepEqual(
      upgraded.filter(({ findings }) => findings.length > 0),
      [],
    );
  },
);

/** Leaves a release's point, and a later timed one. */
async function takePoints(step: Step): Promise<void> {
  await step.release(step.shop.change("web"));
  const isTimed = async (): Promise<boolean> =>
    (await step.laptop.points()).at(-1)?.isRelease === false;
  await step.within(120, isTimed, 4);
}

async function databaseOf({ systems }: HostsScene): Promise<string> {
  return (await Promise.all(systems.map((system) => system.sh(DATABASE)))).join("");
}

/** Returns for each host whether it runs the old release. */
function areOld({ systems }: HostsScene): Promise<readonly boolean[]> {
  return Promise.all(
    systems.map(async (system) => (await system.sh("skein version")).includes(RELEASE)),
  );
}
