// What happens between the end of `up` and the end of its trial. The commands take only virtual time.

import test from "ava";
import { PROJECTS } from "../../../../src/manager/replicated-store/records/project-records.ts";
import type { ProjectRecord } from "../../../../src/model/generated/types.ts";
import { RESULTS } from "../../../../src/model/projects/releases.ts";
import { problemsOf } from "../../../board/cluster-board.ts";
import { fateByCommand, type Fate } from "../../../simulator/fate.ts";
import { RecordedScene, service } from "../cli/up/recorded-scene.ts";

/** Returns a project whose backend has just been changed. */
async function openTrial(): Promise<RecordedScene> {
  const scene = await RecordedScene.open();
  scene.pauseMs = 1000;
  const server = (ms: number, more = {}): object =>
    service({ entrypoint: ["serve", `${ms}`], ...more });
  const web = server(0, { depends_on: ["api", "db"], "x-skein": { route: "shop.test:80" } });
  for (const ms of [0, 1]) {
    scene.write({ web, api: server(ms), db: server(0) });
    await scene.prepare("up");
  }
  return scene;
}

function recordOf({ cluster }: RecordedScene): ProjectRecord {
  return cluster.view((tx) => PROJECTS.get(tx, "shop")!);
}

function isApiNew({ cluster }: RecordedScene): boolean {
  return cluster.view(
    (tx) => tx.services.byName("shop_api")!.spec.task.container!.command[1] === "1",
  );
}

/** Gives these services' containers another fate, and ends those of `ended`. */
function change(
  { cluster }: RecordedScene,
  fates: Readonly<Record<string, Fate>>,
  ended = "",
): void {
  for (const { engine } of cluster.machines) {
    engine.fateOf = (task) => fates[task.serviceAnnotations.name] ?? fateByCommand(task);
    for (const { task } of engine.running)
      if (task.serviceAnnotations.name === ended) engine.stop(task.id);
  }
}

test.serial("open trial: a backend that crashes returns, and status says so", async (t) => {
  await using scene = await openTrial();
  await scene.cluster.sim.advance(15_000);

  change(scene, { shop_api: { stopCode: 1 } }, "shop_api");
  await scene.cluster.sim.advance(20_000);

  t.false(isApiNew(scene));
  t.is(recordOf(scene).releases.at(-1)?.result, RESULTS.failed);
  t.true(
    (await problemsOf(scene.cluster)).some(({ title }) =>
      title.endsWith("shop_api was rolled back"),
    ),
  );
});

test.serial("open trial: an outage that begins now is an excuse", async (t) => {
  await using scene = await openTrial();

  const server = { port: 80, afterMs: 0, status: 500 };
  change(scene, { shop_db: { startError: "no" }, shop_web: { server } }, "shop_db");
  await scene.cluster.sim.advance(120_000);
  t.like(recordOf(scene).trial, {
    phase: "open",
    problem: "shop.test answers with a server error",
  });
  await scene.record("its state", "explain shop_api");
  t.regex(scene.transcript.text, /Release 2 is on trial, and shop.test answers/);
  change(scene, {});
  await scene.cluster.sim.advance(120_000);

  t.is(recordOf(scene).trial?.phase, "passed");
  t.true(isApiNew(scene));
});

test.serial("open trial: a power cut is no crash", async (t) => {
  await using scene = await openTrial();
  const { machines, sim } = scene.cluster;
  const host = machines.find(({ engine }) =>
    engine.running.some(({ task }) => task.serviceAnnotations.name === "shop_api"),
  )!;

  host.losePower();
  await sim.advance(8000);
  host.start();
  await sim.advance(90_000);

  t.is(recordOf(scene).trial?.phase, "passed");
});

test.serial("open trial: a database that restarts has time to answer", async (t) => {
  await using scene = await openTrial();

  change(scene, { shop_web: { server: { port: 80, afterMs: 0, status: 500 } } }, "shop_db");
  await scene.cluster.sim.advance(60_000);
  change(scene, {});
  await scene.cluster.sim.advance(60_000);

  t.is(recordOf(scene).trial?.phase, "passed");
});

test.serial("open trial: a page that fails most of the time fails it", async (t) => {
  await using scene = await openTrial();

  for (let count = 0; count < 4; count++) {
    change(scene, { shop_web: { server: { port: 80, afterMs: 0, status: 500 } } });
    await scene.cluster.sim.advance(12_000);
    change(scene, {});
    await scene.cluster.sim.advance(3000);
  }

  t.false(isApiNew(scene));
});

test.serial("open trial: an orphan stays if the time is up before its end", async (t) => {
  await using scene = await openTrial();
  const web = service({ entrypoint: ["serve", "0"], "x-skein": { route: "shop.test:80" } });
  scene.write({ web, api: service({ entrypoint: ["serve", "2"] }) });

  await scene.record("a short wait", "up --remove-orphans --wait --wait-timeout 20");

  t.regex(scene.transcript.text, /shop_db stayed/);
  t.truthy(scene.cluster.view((tx) => tx.services.byName("shop_db")));
  t.is(recordOf(scene).trial?.phase, "open");
});

for (const line of [
  "service scale shop_web=2",
  "compose scale --no-deps api=0",
  "compose run --detach --no-deps web",
  "rollback",
])
  test.serial(`open trial: ${line} ends it`, async (t) => {
    await using scene = await openTrial();

    await scene.prepare(line);

    t.is(recordOf(scene).trial?.phase, "ended");
  });

test.serial("open trial: exec ends it, but an unchanged up does not", async (t) => {
  await using scene = await openTrial();
  await scene.prepare("up");
  t.is(recordOf(scene).trial?.phase, "open");

  await scene.record("the simulated engine cannot run it", "compose exec --detach api migrate");

  t.is(recordOf(scene).trial?.phase, "ended");
});
