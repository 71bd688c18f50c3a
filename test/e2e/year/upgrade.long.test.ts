// Load: busy
import type { HostsScene } from "../hosts/scene.ts";
import { LAST_RELEASE, releasedPackages } from "../release/builds.ts";
import { rigTests } from "../rig/guard.ts";
import { deployPreviews } from "./busy.ts";
import { returnBeforeMigration } from "./events/data.ts";
import { eventsNamed } from "./events/list.ts";
import { PREVIEW_PREFIX, type Allowance } from "./evidence.ts";
import { rentHosts } from "./install.ts";
import { ADOPT, withNotes } from "./notes.ts";
import { newFolder, runYear, type YearOptions } from "./run.ts";
import { addConfirm } from "./shop.ts";
import type { Step, YearEvent } from "./step.ts";
import { tableOf, type StepResult } from "./table.ts";

const rigTest = await rigTests();

const RELEASE = process.env["UPGRADE_FROM"] === "bfc91230" ? "bfc91230" : LAST_RELEASE;
/** The earlier release has no `confirm`, previews or adoptions. */
const IS_LAST = RELEASE === LAST_RELEASE;
const PREVIEW = `${PREVIEW_PREFIX}1`;
const UNDO: Allowance = {
  outageSeconds: 30,
  alerts: ["due"],
  ...(IS_LAST && { failures: "held forms" }),
};
const DATABASES = `docker ps -qf 'name=^[a-z0-9-]+_db[.]' |
  xargs -r docker inspect -f '{{.Name}} {{.Id}} {{.State.StartedAt}}'`;

rigTest(
  `upgrade: from ${RELEASE} under visitors, the database keeps running, with every write and point`,
  async (t) => {
    t.timeout(1_800_000);
    const packages = await releasedPackages(RELEASE);
    await using scene = await rentHosts(process.execPath);
    const useOldClient = (): Promise<void> => scene.installClient(`${packages}/..`, packages);
    await useOldClient();
    let oldPointMs = 0;

    async function upgrade(step: Step): Promise<void> {
      const before = await databasesOf(scene);
      t.is(before.length, IS_LAST ? 3 : 1);
      t.deepEqual(await areOld(scene), [true, true, true]);
      oldPointMs = (await step.laptop.points()).at(-1)!.atMs;

      await scene.installClient();
      await step.laptop.must("upgrade --yes");
      await step.release(step.shop.change("web"));
      await useOldClient();
      await step.release(step.shop.change("web"));
      await scene.installClient();

      t.deepEqual(await areOld(scene), [false, false, false]);
      t.deepEqual(await databasesOf(scene), before);
    }

    const returnToOldPoint = (step: Step): Promise<void> => returnBeforeMigration(step, oldPointMs);

    const events: YearOptions["events"] = [
      ["old-points", { allowance: {}, run: takePoints }],
      ["upgrade", { allowance: {}, run: IS_LAST ? besideNeighbours(scene, upgrade) : upgrade }],
      ...eventsNamed(["power-cut"]),
      ["undo-to-old-point", { allowance: UNDO, run: returnToOldPoint }],
    ];
    const folder = newFolder();
    t.log(`Commands and logs: ${folder}`);
    const results: StepResult[] = [];
    for await (const result of runYear(scene, { seed: 1, events, folder })) results.push(result);

    t.log(tableOf(results));
    // The first step ran on the old release, and bfc91230 fails requests in a deployment.
    const [old, ...upgraded] = results;
    t.is(old!.costs.lost, 0);
    if (IS_LAST) t.is(upgraded.find(({ event }) => event === "power-cut")!.costs.lost, 0);
    t.deepEqual(
      upgraded.filter(({ findings }) => findings.length > 0),
      [],
    );
  },
);

/** Leaves a release's point, and a later timed one. */
async function takePoints(step: Step): Promise<void> {
  await step.release({ ...step.shop.change("web"), ...(IS_LAST && { edit: addConfirm }) });
  const isTimed = async (): Promise<boolean> =>
    (await step.laptop.points()).at(-1)?.isRelease === false;
  await step.within(120, isTimed, 4);
}

/** The old release adopts a project and deploys a token's preview. After `upgrade`, the new one removes them. */
function besideNeighbours(scene: HostsScene, upgrade: YearEvent["run"]): YearEvent["run"] {
  return (step) =>
    withNotes(step, async (notes) => {
      await notes.sh(ADOPT);
      await notes.write("skein");
      const login = await deployPreviews(scene, step.laptop, 1);

      await upgrade(step);

      await notes.write("skein");
      await step.laptop.must(`compose -p ${PREVIEW} exec -T db true`, login);
      await step.laptop.must(`down -p ${PREVIEW} -v`, login);
      await notes.sh(`${notes.handBack}; docker compose up -d`);
      await notes.write("docker");
    });
}

/** Returns the name, ID and start time of each database's container. */
async function databasesOf({ systems }: HostsScene): Promise<readonly string[]> {
  const lists = await Promise.all(systems.map((system) => system.sh(DATABASES)));
  return lists.flatMap((list) => list.split("\n").filter(Boolean)).toSorted();
}

/** Returns for each host whether it runs the old release. */
function areOld({ systems }: HostsScene): Promise<readonly boolean[]> {
  return Promise.all(
    systems.map(async (system) => (await system.sh("skein version")).includes(RELEASE)),
  );
}
