import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { ONE_MANAGER, THREE_MANAGERS, UnfitScene } from "./scene.ts";

const ALL = ["m1", "w1", "w2"];

test.serial("verdict: a fault that comes and goes on all nodes is only reported", async (t) => {
  const scene = await UnfitScene.boot(1, { ...ONE_MANAGER, checksHosts: true });

  const repairs = ALL.map((name) => scene.sicken(name, "noForwarding"));
  for (const name of ALL) await scene.untilVerdict(name, "noFitNode", 30);
  for (const repair of repairs) {
    repair();
    await scene.wait(5);
  }
  for (const name of ALL) await scene.untilVerdict(name, undefined, 30);

  t.is(scene.accused.size, 0);
});

test.serial(
  "verdict: a second sick node gets no tasks, and its turn once the first is drained",
  async (t) => {
    const scene = await UnfitScene.boot(2);
    const { sim, operator } = scene.cluster;
    scene.report("w1", "diskHangs");
    await scene.untilVerdict("w1", "unfit");
    scene.report("w2", "diskHangs");
    await scene.untilVerdict("w2", "anotherUnfit");
    await scene.deploy("web", 2);
    t.deepEqual(scene.hostsOf("web"), ["m1", "m1"]);

    await sim.finish(operator.setAvailability(scene.idOf("w1"), NodeSpec_Availability.DRAIN));
    await scene.untilVerdict("w2", "unfit");
  },
);

test.serial("verdict: a fault that follows the tasks is chased ever more slowly", async (t) => {
  const scene = await UnfitScene.boot(3);
  const moveFault = (from: string, to: string): void => {
    scene.report(from);
    scene.report(to, "cannotFork");
  };
  moveFault("w2", "w1");
  await scene.untilVerdict("w1", "unfit");
  moveFault("w1", "w2");
  await scene.untilVerdict("w2", "unfit");
  moveFault("w2", "w1");
  await scene.untilVerdict("w1", "anotherUnfit");
  await scene.untilVerdict("w1", "unfit", 60);

  scene.report("w1");
  await scene.wait(110);
  t.is(scene.finding("w1")?.verdict, "unfit");
  await scene.untilVerdict("w1", undefined, 15);
});

test.serial("verdict: skein.sick-hosts=report ends a verdict, and keeps the finding", async (t) => {
  const scene = await UnfitScene.boot(4);
  const { cluster } = scene;
  scene.report("w1", "engineHangs");
  await scene.untilVerdict("w1", "unfit");

  await cluster.sim.finish(
    cluster.managerOf(cluster.leader!)!.store.update((tx) => {
      const { spec, ...rest } = tx.clusters.all()[0]!;
      const annotations = { ...spec.annotations, labels: { "skein.sick-hosts": "report" } };
      tx.update("cluster", { ...rest, spec: { ...spec, annotations } });
    }),
  );
  await scene.untilVerdict("w1", "reportOnly");
  await scene.deploy("web", 3);

  t.deepEqual(scene.hostsOf("web"), ALL);
});

test.serial("verdict: it takes a second witness to accuse another node", async (t) => {
  const scene = await UnfitScene.boot(5);
  scene.report("w1", "pathBlocked", ["w2"]);
  await scene.wait(15);
  t.is(scene.finding("w2"), undefined);

  scene.report("m1", "pathBlocked", ["w2"]);
  await scene.untilVerdict("w2", "unfit");
  t.is(scene.finding("w1"), undefined);
});

test.serial(
  "verdict: older managers are not accused, and do not get an unfit leader's role",
  async (t) => {
    const scene = await UnfitScene.boot(6, THREE_MANAGERS);
    for (const machine of scene.cluster.machines.slice(1)) {
      machine.features = featuresOf("0.4.0");
      machine.kill();
      machine.start();
      await scene.wait(5);
    }
    scene.report("m1", "pathBlocked", ["m2", "m3"]);
    await scene.wait(10);
    t.is(scene.finding("m1"), undefined);

    scene.report("m1", "noForwarding");
    await scene.wait(15);
    t.deepEqual([...scene.accused, scene.cluster.leader?.name], ["m1", "m1"]);
  },
);

test.serial(
  "verdict: a flapping node stays unfit through its outages and a new term",
  async (t) => {
    const scene = await UnfitScene.boot(7);
    const repair = scene.sicken("w1", "flaps");
    await scene.untilVerdict("w1", "unfit", 52);
    const finding = scene.finding("w1");
    scene.cluster.machine("m1").kill();
    scene.cluster.machine("m1").start();

    for (let round = 0; round < 18; round++) {
      await scene.wait(5);
      t.deepEqual(scene.finding("w1"), finding);
    }
    repair();
    await scene.untilVerdict("w1", undefined, 130);
  },
);

test.serial("verdict: a leader whose own network flaps accuses no worker", async (t) => {
  const scene = await UnfitScene.boot(8);
  scene.sicken("m1", "flaps");
  await scene.wait(90);
  t.is(scene.accused.size, 0);
});

test.serial(
  "verdict: a task leaves a broken runtime after two starts, and running tasks stay",
  async (t) => {
    const scene = await UnfitScene.boot(9);
    await scene.deploy("web", 3);
    await scene.deploy("cache", 1);
    const host = scene.hostsOf("cache")[0]!;

    scene.sicken(host, "startsFail");
    await scene.crash("cache");
    await scene.untilLeft("cache", host, 19);
    await scene.untilVerdict(host, "unfit", 3);
    await scene.wait(5);

    t.like(scene.finding(host)?.symptoms, [{ kind: "startsFail", subject: "cache" }]);
    t.deepEqual(scene.hostsOf("web"), ALL);
  },
);

test.serial("verdict: a release that starts nowhere accuses no node", async (t) => {
  const scene = await UnfitScene.boot(10);
  await scene.deploy("web", 3);
  for (const name of ALL) scene.sicken(name, "startsFail");
  await scene.cluster.sim.finish(scene.cluster.operator.renew("web"));
  await scene.wait(45);
  t.is(scene.accused.size, 0);
});

test.serial("verdict: a new leader counts the starts that failed before its term", async (t) => {
  const scene = await UnfitScene.boot(11, THREE_MANAGERS);
  const { cluster } = scene;
  await scene.deploy("cache", 1);
  const host = scene.hostsOf("cache")[0]!;
  scene.sicken(host, "startsFail");
  await scene.crash("cache");
  await scene.until("a move", 15, () =>
    scene.wanted("cache").some(({ nodeId }) => !["", scene.idOf(host)].includes(nodeId)),
  );
  t.is(scene.finding(host), undefined);

  await cluster.sim.finish(cluster.managerOf(cluster.leader!)!.transferLeadership());

  await scene.untilVerdict(host, "unfit");
});
