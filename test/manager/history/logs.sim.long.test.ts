import test from "ava";
import { HistoryService } from "../../../src/wire/generated/services.ts";
import { HistoryScene, LIMIT_MS } from "./scene.ts";

async function keeping(managers: number, replicas: number): Promise<HistoryScene> {
  const scene = await HistoryScene.boot(managers, replicas);
  await scene.keepLogs("7d");
  await scene.talk(2000);
  return scene;
}

test.serial(
  "kept logs: lines survive ten releases, an election and the service exactly once",
  async (t) => {
    const scene = await keeping(3, 2);
    const { cluster, printed } = scene;
    for (let release = 1; release <= 10; release++) {
      await cluster.sim.finish(cluster.operator.renew("web"));
      await scene.talk(400);
      const leader = release === 5 ? scene.manager : undefined;
      leader?.kill();
      leader?.start();
      await scene.talk(leader ? 8000 : 2000);
    }
    t.deepEqual((await scene.logs()).toSorted(), printed.toSorted());
    await cluster.sim.finish(cluster.operator.remove("web"));
    await scene.talk(4000);
    for (const machine of cluster.machines)
      t.deepEqual((await scene.kept(machine)).toSorted(), printed.toSorted());
    t.deepEqual(
      scene.incidents.filter(({ kind }) => kind !== "host"),
      [],
    );
  },
);

test.serial(
  "kept logs: rotated lines precede the node's, and a failing disk loses none",
  async (t) => {
    const scene = await keeping(1, 1);
    const { history, engine } = scene.manager;
    history!.isFailing = true;
    await scene.talk(3000);
    t.deepEqual((await scene.logs()).slice(1), scene.printed);
    history!.isFailing = false;
    await scene.cluster.sim.advance(20_000);
    engine.get(engine.running[0]!.task.id).lines.splice(0, 20);
    t.deepEqual(await scene.logs(), scene.printed);
  },
);

test.serial("kept logs: an ended task is not kept again after a restart", async (t) => {
  const scene = await keeping(1, 1);
  const { cluster, manager } = scene;
  await cluster.sim.finish(cluster.operator.renew("web"));
  await cluster.sim.advance(30_000);
  const before = manager.history!.textOf("logs/");
  await scene.restartAll();
  await cluster.sim.advance(5000);
  t.is(manager.history!.textOf("logs/"), before);
});

test.serial("kept logs: a container that restarts in place is followed again", async (t) => {
  const scene = await keeping(3, 3);
  const { cluster, manager } = scene;
  const others = cluster.machines.filter((each) => each !== manager);
  for (const each of others) each.kill();
  await scene.talk(5000);
  manager.engine.endContainer(manager.engine.running[0]!.task.id, 1);
  await scene.talk(30_000);
  t.true((await scene.kept(manager)).length > 0, "readable without a leader");
  for (const each of others) each.start();
  await scene.talk(20_000);
  await cluster.sim.advance(3000);
  t.deepEqual((await scene.kept()).toSorted(), scene.printed.toSorted());
});

test.serial(
  "kept logs: a flood leaves a marked gap, and other services lose nothing",
  async (t) => {
    const scene = await keeping(1, 1);
    const { cluster, manager } = scene;
    const { id } = await cluster.sim.finish(cluster.operator.create("flood", 1));
    await cluster.converge(LIMIT_MS);
    const { task } = manager.engine.running.find((each) => each.task.serviceId === id)!;
    for (let count = 0; count < 1000; count++)
      manager.engine.print(task.id, `${"x".repeat(10_000)}\n`);
    await scene.talk(40_000);
    manager.engine.print(task.id, "calm\n");
    await cluster.sim.advance(3000);
    const lines = await scene.kept(manager, "flood");
    t.true(lines.length < 500);
    t.regex(lines.slice(-2).join(""), /^warning: .* printed too much.*\ncalm\n$/);
    t.deepEqual(await scene.kept(), scene.printed);
  },
);

for (const way of ["a purge", "off"])
  test.serial(`kept logs: after ${way}, a returning manager brings no line back`, async (t) => {
    const scene = await keeping(3, 1);
    const { cluster, printed } = scene;
    const absent = cluster.machines.find(
      (each) => each !== scene.manager && each !== scene.host(),
    )!;
    absent.kill();
    await scene.talk(400);
    const purge = { serviceName: "web", atMs: 0 };
    if (way === "off") await scene.keepLogs("off");
    else await cluster.sim.finish(cluster.operator.call(HistoryService.PurgeLogs, purge));
    await cluster.sim.advance(1000);
    t.is(scene.manager.history!.textOf("logs/"), "");
    await scene.keepLogs("7d");
    const count = printed.length;
    absent.start();
    await scene.talk(2000);
    await cluster.sim.advance(15_000);
    for (const machine of cluster.machines) {
      t.deepEqual(await scene.kept(machine), printed.slice(count));
      t.notRegex(machine.history!.textOf("logs/"), /line 0/);
    }
  });

test.serial(
  "history: a manager with an empty disk copies logs and samples, also beside an older one",
  async (t) => {
    const scene = await keeping(3, 1);
    const { cluster } = scene;
    const atMs = scene.nowMs - (scene.nowMs % 300_000);
    for (const [afterMs, value] of [
      [0, 1],
      [1000, 3],
      [300_000, 9],
    ] as const)
      scene.history().samples.add("usage", atMs + afterMs, [["web", [value]]]);
    await cluster.sim.advance(2000);
    const [fresh, older] = cluster.machines.filter((each) => each !== scene.manager);
    fresh!.history!.blocks.clear();
    older!.history = undefined;
    await scene.restartAll();
    await cluster.sim.advance(15_000);
    t.deepEqual(await scene.kept(fresh), scene.printed);
    const samples = await cluster.sim.finish(scene.history(fresh).samples.read("usage", "web"));
    t.deepEqual(samples, [{ atMs, values: [2] }]);
  },
);

test.serial("history: old files are deleted, each kind at its own age", async (t) => {
  const scene = await keeping(1, 1);
  const { blocks } = scene.manager.history!;
  const nameOf = (folder: string, days: number): string =>
    `${folder}/${new Date(scene.nowMs - days * 86_400_000).toISOString().replaceAll(":", "")}-old.gz`;
  const young = [nameOf("logs/web@", 7), nameOf("samples/usage", 7), nameOf("events/node", 30)];
  const old = [nameOf("logs/web@", 8), nameOf("samples/usage", 8), nameOf("events/node", 31)];
  for (const name of [...young, ...old]) blocks.set(name, [Buffer.from("\n")]);
  await scene.restartAll();
  await scene.cluster.sim.advance(10_000);
  t.deepEqual(
    [...blocks.keys()].filter((name) => name.endsWith("-old.gz")),
    young,
  );
});

test.serial("history: an idle cluster writes neither Raft entries nor files", async (t) => {
  const { cluster } = await keeping(3, 3);
  await cluster.sim.advance(10_000);
  const state = (): unknown =>
    cluster.machines.map((each) => [
      cluster.managerOf(each)!.status().commitIndex,
      each.history!.textOf(""),
    ]);
  const before = state();
  const clocks = cluster.machines.map(({ process }) => process!.clock);
  for (const clock of clocks) clock.wakeUps = 0;
  await cluster.sim.advance(60_000);
  t.deepEqual(state(), before);
  const rates = clocks.map(({ wakeUps }) => wakeUps / 60).sort((a, b) => a - b);
  t.true(rates[1]! < 6.5 && rates[2]! < 23.5, String(rates));
});
