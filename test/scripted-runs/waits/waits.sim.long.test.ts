import test from "ava";
import { WAIT_LIMIT_MS } from "../../../src/features/proxy/core/waits/protocol.ts";
import { ABSENCE_LIMIT_MS } from "../../../src/features/proxy/manager/waits/absences.ts";
import { describeEndpoint } from "../../../src/manager/assignment/describe-networks.ts";
import { withLastResort } from "../../../src/manager/overlays/last-resorts.ts";
import { NodeSpec_Availability, makePlacement } from "../../../src/model/generated/types.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { shutDown } from "../../simulator/shut-down.ts";
import { WaitScene, failures, survivorOf } from "./scene.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { findProxy } from "../../../src/model/proxy/proxy-service.ts";
import { configIdOf } from "../../../src/model/proxy/reload.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { waitReason } from "../../../src/model/status/reasons.ts";

const DOWN_MS = 8000;

test.serial("waits: no form fails in a move, a shutdown or a stop-first update", async (t) => {
  const scene = await WaitScene.up();
  const { volumes, cluster } = scene;
  const events = {
    move: () => volumes.move("data", undefined),
    database: () => volumes.restart("shop_db"),
    site: () => volumes.restart("shop_web"),
    shutdown: () => shutDown(cluster, scene.home),
  };

  for (const [name, event] of Object.entries(events)) {
    const forms = await scene.formsDuring(survivorOf(scene), 30_000, event);

    t.deepEqual(failures(forms), [], name);
    t.true(
      forms.some(({ waitedMs }) => waitedMs),
      name,
    );
    t.is(forms.at(-1)?.waitedMs, undefined, name);
  }
});

test.serial(
  "waits: they begin while the next database waits for the old one's lease",
  async (t) => {
    const scene = await WaitScene.up();
    const { cluster } = scene;
    const { labels } = cluster.view((tx) => tx.services.byName("shop_db")!.spec.annotations);
    const { [LABELS.standby.key]: _standby, ...others } = labels;

    void cluster.operator.alter("shop_db", (spec) => ({
      ...spec,
      annotations: { ...spec.annotations, labels: others },
    }));
    await cluster.sim.runUntil(
      () =>
        cluster.view((tx) => tx.tasks.all().some(({ status }) => waitReason(status) === "lease")),
      10_000,
      "the wait for the lease",
    );
    await cluster.sim.advance(500);

    t.true(scene.isAwayOn(survivorOf(scene)));
  },
);

test.serial("waits: forms keep waiting through an election during the failover", async (t) => {
  const scene = await WaitScene.up();
  const { cluster, home } = scene;

  const forms = await scene.formsDuring(survivorOf(scene), 60_000, async () => {
    home.losePower();
    await cluster.sim.advance(10_000);
    await cluster.sim.finish(cluster.managerOf(cluster.leader!)!.transferLeadership());
  });

  t.true(Math.max(...failures(forms)) < DOWN_MS, failures(forms).join());
});

test.serial("waits: a database stays in use until it stops, after the forms wait", async (t) => {
  const scene = await WaitScene.up();
  const { cluster, home } = scene;
  const { task } = home.engine.running.find(
    (each) => each.task.serviceAnnotations.name === "shop_db",
  )!;

  await cluster.sim.finish(cluster.operator.renew("shop_db"));
  await cluster.sim.runUntil(() => scene.isAwayOn(home), 10_000, "the site to be away");
  await cluster.sim.advance(1500);

  t.is(home.engine.find(task.id)?.phase, "running");
  t.like(
    cluster.view((tx) =>
      withLastResort(tx, describeEndpoint(tx, task.networks[0]!.network.id, task.id)),
    ),
    { serving: false, isLastResort: true },
  );
});

test.serial("waits: none for data that nothing brings back, or for a stopped site", async (t) => {
  const scene = await WaitScene.up({ standby: "" });
  const { volumes, cluster } = scene;
  const survivor = survivorOf(scene);
  await volumes.do(() => cluster.operator.scale("shop_web", 0));
  t.false(scene.isAwayOn(survivor));

  scene.home.losePower();
  await cluster.sim.advance(10_000);

  t.false(scene.isAwayOn(survivor));
});

test.serial("waits: none for a container that no other host can run", async (t) => {
  const scene = await WaitScene.up();
  const { volumes, cluster, home } = scene;
  const [tied, survivor] = cluster.machines.filter((each) => each !== home) as [
    SimMachine,
    SimMachine,
  ];
  const placement = makePlacement({ constraints: [`node.id==${volumes.idOf(tied.name)}`] });
  await volumes.do(() =>
    cluster.operator.alter("shop_web", (spec) => ({ ...spec, task: { ...spec.task, placement } })),
  );
  await cluster.sim.advance(30_000);
  t.is(volumes.hostOf("shop_web"), tied.name);

  await scene.cutPower(tied);
  await cluster.sim.advance(3000);

  t.not((await cluster.sim.finish(scene.ask(survivor, "enter"))).verdict, "refuse");
  t.false(scene.isAwayOn(survivor));
});

test.serial(
  "waits: a failover that cannot happen ends them, also for the next leader",
  async (t) => {
    const scene = await WaitScene.up();
    const { volumes, cluster, home } = scene;
    const survivor = survivorOf(scene);
    for (const { name } of cluster.machines)
      await volumes.setAvailability(name, NodeSpec_Availability.PAUSE);
    home.losePower();
    await cluster.sim.advance(DOWN_MS);

    t.like(await cluster.sim.finish(scene.ask(survivor, "enter")), { verdict: "refuse" });
    await cluster.sim.advance(ABSENCE_LIMIT_MS);
    t.false(scene.isAwayOn(survivor));
    await cluster.sim.finish(cluster.managerOf(cluster.leader!)!.transferLeadership());
    await cluster.sim.advance(10_000);
    t.false(scene.isAwayOn(survivor));
  },
);

test.serial("waits: without a leader they end, except for a site with confirm", async (t) => {
  const scene = await WaitScene.up();
  const { cluster, home } = scene;
  const survivor = survivorOf(scene);
  home.losePower();
  await cluster.sim.advance(DOWN_MS);
  t.true(scene.isAwayOn(survivor));

  cluster.machines.find((each) => each !== home && each !== survivor)!.losePower();
  await cluster.sim.advance(WAIT_LIMIT_MS + 10_000);

  t.false(scene.isAwayOn(survivor));
  t.like(await cluster.sim.finish(scene.ask(survivor, "begin")), { verdict: "refuse" });
});

test.serial("waits: they begin with the upgrade of the last node", async (t) => {
  const scene = await WaitScene.up();
  const { cluster, volumes } = scene;
  const older = cluster.machines.find((each) => each !== cluster.leader)!;
  const current = older.features;
  const restart = async (features: typeof current): Promise<readonly boolean[]> => {
    older.features = features;
    older.kill();
    older.start();
    await cluster.sim.advance(30_000);
    const config = cluster.view((tx) =>
      tx.secrets.get(configIdOf(findProxy(tx.services)?.spec.task)!),
    );
    const forms = await scene.formsDuring(cluster.leader!, 10_000, () =>
      volumes.restart("shop_db"),
    );
    return [
      new TextDecoder().decode(config!.spec.data).includes('"waits"'),
      forms.some(({ waitedMs }) => waitedMs),
    ];
  };

  t.deepEqual(await restart(featuresOf("0.5.0")), [false, false]);
  t.deepEqual(await restart(current), [true, true]);
});
