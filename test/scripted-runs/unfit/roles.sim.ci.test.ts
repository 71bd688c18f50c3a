import test from "ava";
import {
  Mount_Type,
  UpdateStatus_UpdateState,
  makeContainerSpec,
  makeMount,
  makePlacement,
} from "../../../src/model/generated/types.ts";
import { THREE_MANAGERS, UnfitScene } from "./scene.ts";

test.serial(
  "unfit node: a leader hands over, loses its tasks, and returns after a minute",
  async (t) => {
    const scene = await UnfitScene.boot(1, THREE_MANAGERS);
    await scene.deploy("web", 3);
    const { name } = scene.cluster.leader!;

    scene.report(name, "noForwarding");
    await scene.untilVerdict(name, "unfit");
    const finding = scene.finding(name);
    await scene.untilLeft("web", name, 10);
    await scene.wait(10);
    t.not(scene.cluster.leader!.name, name);
    t.deepEqual(scene.finding(name), finding);

    scene.report(name);
    await scene.wait(55);
    await scene.deploy("new", 3);
    t.false(scene.hostsOf("new").includes(name));
    await scene.untilVerdict(name, undefined);
  },
);

test.serial(
  "unfit node: tasks that can run nowhere else stay, restart and update there",
  async (t) => {
    const scene = await UnfitScene.boot(2);
    const { sim, operator } = scene.cluster;
    const mounts = [makeMount({ type: Mount_Type.VOLUME, source: "data", target: "/data" })];
    await scene.deploy("db", 1, { container: makeContainerSpec({ image: "db", mounts }) });
    const home = scene.hostsOf("db")[0]!;
    const constraints = [`node.hostname==${home}`];
    await scene.deploy("pinned", 1, { placement: makePlacement({ constraints }) });
    await scene.deploy("each", 3, { placement: makePlacement({ maxReplicas: 1 }) });
    const before = [scene.wanted("db"), scene.wanted("pinned")];

    scene.report(home, "rulesFail");
    await scene.wait(45);
    t.deepEqual([scene.wanted("db"), scene.wanted("pinned")], before);
    t.is(scene.hostsOf("each").length, 3);

    for (const name of ["db", "pinned"]) {
      await scene.crash(name);
      await scene.until(`${name} to restart`, 10, () => scene.hostsOf(name).includes(home));
    }
    await sim.finish(operator.renew("each"));
    const state = () => scene.cluster.view((tx) => tx.services.byName("each")?.updateStatus?.state);
    await scene.until("the update", 40, () => state() === UpdateStatus_UpdateState.COMPLETED);
    t.is(scene.hostsOf("each").length, 3);
  },
);

test.serial(
  "unfit node: a replacement that cannot start waits at no cost, until the repair cancels it",
  async (t) => {
    const scene = await UnfitScene.boot(3);
    const { cluster } = scene;
    await scene.deploy("web", 3);
    const before = scene.wanted("web");
    for (const name of ["m1", "w2"]) scene.sicken(name, "runtimeHangs");

    scene.report("w1", "noForwarding");
    await scene.wait(30);
    t.is(scene.wanted("web").length, 4);
    const { store } = cluster.managerOf(cluster.leader!)!;
    const { appliedIndex } = store;
    await scene.wait(10);
    t.is(store.appliedIndex, appliedIndex);

    scene.report("w1");
    await scene.wait(4);
    t.deepEqual(scene.wanted("web"), before);
  },
);

test.serial("unfit node: a task that it cannot stop does not delay later restarts", async (t) => {
  const scene = await UnfitScene.boot(4);
  await scene.deploy("cache", 1);
  const host = scene.hostsOf("cache")[0]!;

  scene.sicken(host, "runtimeHangs");
  scene.report(host, "runtimeHangs");
  await scene.untilLeft("cache", host, 25);
  await scene.crash("cache");

  await t.notThrowsAsync(scene.untilLeft("cache", host, 10));
});

test.serial(
  "unfit node: an at-most-one task moves off a hung engine without overlap",
  async (t) => {
    const scene = await UnfitScene.boot(5);
    const { machines, sim } = scene.cluster;
    await scene.deploy("cron", 1, {}, { "skein.at-most-one": "true" });
    const host = scene.hostsOf("cron")[0]!;
    let most = 0;
    sim.onTurn(
      () => (most = Math.max(most, machines.flatMap(({ engine }) => engine.running).length)),
    );

    scene.sicken(host, "runtimeHangs");
    scene.report(host, "runtimeHangs");
    await scene.untilLeft("cron", host, 70);

    t.is(most, 1);
  },
);

test.serial(
  "unfit node: a crashed task runs again although the emptiest host leads on a hung disk",
  async (t) => {
    const scene = await UnfitScene.boot(6, { ...THREE_MANAGERS, checksHosts: true });
    const { name } = scene.cluster.leader!;
    const placement = makePlacement({ constraints: [`node.hostname!=${name}`] });
    await scene.deploy("cache", 1, { placement });
    await scene.deploy("web", 4, { placement });
    const { sim, operator } = scene.cluster;
    await sim.finish(
      operator.alter("cache", (spec) => ({
        ...spec,
        task: { ...spec.task, placement: undefined },
      })),
    );

    scene.sicken(name, "diskHangs");
    await scene.crash("cache");
    await scene.untilLeft("cache", name, 30);

    await scene.untilVerdict(name, "unfit", 20);
    t.is(scene.finding(name)?.symptoms[0]?.kind, "diskHangs");
  },
);
