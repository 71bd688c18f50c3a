import test, { type ExecutionContext } from "ava";
import { makeAnnotations, makeDriver, makeNetworkSpec } from "../../src/model/generated/types.ts";
import { bridgeConstraint, bridgeLabels } from "../../src/model/host-bridge.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { backedUp } from "../features/backups/backed-up.ts";
import { runLine, withoutNewHost } from "../features/volumes/command-line.ts";
import { withDatabase } from "../features/volumes/data-problems.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import { shutDown } from "../simulator/shut-down.ts";
import { problemsOf } from "./cluster-board.ts";

/** Returns the commands for a lost host, which the only problem and `explain` must both have. */
async function lostCommands(t: ExecutionContext, scene: VolumeScene): Promise<readonly string[]> {
  const problems = await problemsOf(scene.cluster);
  t.is(problems.length, 1, JSON.stringify(problems));
  const steps = problems[0]!.procedures!.at(-1)!.steps;
  const commands = steps.flatMap(({ command }) => command ?? []);
  const explained = (await scene.explain("db")).matchAll(/^(?:\d\.|If .* lost:) .*"(skein .*)"$/gm);
  t.deepEqual(
    Array.from(explained, ([, command]) => command),
    commands,
  );
  return commands;
}

async function follow(scene: VolumeScene, commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    await runLine(scene.cluster, withoutNewHost(command).replaceAll("'", ""));
    await scene.cluster.sim.advance(2000);
  }
  await scene.cluster.sim.advance(40_000);
}

/** Runs a backed-up db on w1, and then ties it to that node. */
async function constrained(constraint: string): ReturnType<typeof backedUp> {
  const all = await backedUp();
  await all.scene.labelNode("w1", { db: "true" });
  await all.skein(`service update --detach --constraint-add ${constraint} db`);
  return all;
}

for (const [constraint, first] of [
  ["node.role==worker", []],
  ["node.labels.db==true", [/^skein node update --label-add db=true w[23]$/]],
  ["node.hostname==w1", [/^skein service update --detach --constraint-rm 'node.hostname==w1' db$/]],
] as const) {
  test.serial(`lost host: the steps bring back a database with ${constraint}`, async (t) => {
    const { scene, contents } = await constrained(constraint);
    await scene.lose("w1");

    const commands = await lostCommands(t, scene);
    const expected = [
      ...first,
      /^skein volume restore data wal$/,
      /^skein node replace w1 root@HOST$/,
    ];
    t.is(commands.length, expected.length, commands.join("\n"));
    expected.forEach((pattern, at) => t.regex(commands[at]!, pattern));
    t.regex(await scene.explain("db"), /The last backup of data is \d+ (s|min) old/);
    await follow(scene, commands);

    t.is(contents(), "data=old wal=old");
    t.deepEqual(await problemsOf(scene.cluster), []);
  });
}

test.serial(
  "lost host: the steps prefer the copy from a move that followed the backup",
  async (t) => {
    const { scene, contents } = await backedUp();
    await scene.move("data", "w2");
    await scene.lose("w2");

    await follow(scene, await lostCommands(t, scene));

    t.is(contents(), "data=new wal=new");
  },
);

test.serial("lost host: the steps take a service off that host's bridge", async (t) => {
  const scene = await VolumeScene.up(1, { networkDrivers: ["overlay", "bridge"] });
  const { cluster } = scene;
  const bridge = { name: "proxy", nodeId: scene.idOf("w1") };
  const annotations = makeAnnotations({ name: "shop_proxy", labels: bridgeLabels(bridge) });
  const spec = makeNetworkSpec({ annotations, driverConfig: makeDriver({ name: "bridge" }) });
  await scene.do(() => cluster.operator.call(ControlService.CreateNetwork, { spec }));
  await follow(scene, [
    `skein service create -d --no-resolve-image --name db --network shop_proxy --constraint ${bridgeConstraint(bridge)} app:1`,
  ]);
  await scene.lose("w1");

  const commands = await lostCommands(t, scene);
  t.regex(commands[0]!, /--constraint-rm 'node.id==\w+' --network-rm shop_proxy db$/);
  await follow(scene, commands);

  t.regex(scene.hostOf("db"), /^w[23]$/);
});

test.serial("lost host: after its removal, the remaining steps are still shown", async (t) => {
  const { scene, contents } = await constrained("node.labels.db==true");
  await scene.lose("w1");
  await follow(scene, ["skein node rm w1"]);

  t.like(await problemsOf(scene.cluster), [{ title: "The data of w1 is missing" }]);
  await follow(scene, await lostCommands(t, scene));

  t.is(contents(), "data=old wal=old");
});

test.serial("lost host: a volume without a backup is named as such", async (t) => {
  const scene = await withDatabase();
  await scene.lose("w1");

  const commands = await lostCommands(t, scene);
  t.deepEqual(commands, ["skein volume forget data", "skein node replace w1 root@HOST"]);
  await follow(scene, commands);

  t.not(scene.hostOf("db"), "w1");
});

test.serial("lost host: data that was restored on a node without the label gets it", async (t) => {
  const { scene, contents } = await constrained("node.labels.db==true");
  await scene.lose("w1");
  await follow(scene, ["skein volume restore --lost"]);

  const command = `skein node update --label-add db=true ${scene.hostsWith("data").at(-1)!}`;
  t.like(await problemsOf(scene.cluster), [
    { key: `waiting/${scene.cluster.view((tx) => tx.services.byName("db")!.id)}`, command },
  ]);
  const explanation = await scene.explain("db");
  t.true(explanation.includes(`"${command}"`), explanation);
  t.notRegex(explanation, /volume move|skein\.volumes=any/);
  await follow(scene, [command]);

  t.is(contents(), "data=old wal=old");
});

test.serial("lost host: a manual standby comes before the backup", async (t) => {
  const { scene, contents } = await backedUp({ labels: { "skein.standby": "manual" } });
  await scene.cluster.sim.advance(60_000);
  await scene.lose("w1");

  const commands = await lostCommands(t, scene);
  t.deepEqual(commands, ["skein volume failover data", "skein node replace w1 root@HOST"]);
  await follow(scene, commands);

  t.is(contents(), "data=new wal=new");
});

test.serial("lost host: the skipped runs of a job on its data are a consequence", async (t) => {
  const scene = await withDatabase();
  const job = "--name dump --schedule @hourly --mount src=data,dst=/data,readonly busybox";
  await runLine(scene.cluster, `skein service create --detach --no-resolve-image ${job}`);
  await scene.lose("w1");
  await scene.setLabels("dump", { "skein.schedule": "* * * * *" });
  await scene.cluster.sim.advance(190_000);

  const [problem, ...others] = await problemsOf(scene.cluster);
  t.true(problem!.consequences!.some(({ key }) => key.startsWith("run-overlap/")));
  t.deepEqual(others, []);
});

test.serial(
  "rebooting host: no view or restore gives up its data before its time is over",
  async (t) => {
    const { scene, cluster, skein, contents } = await backedUp();
    await shutDown(cluster, cluster.machine("w1"));
    await cluster.sim.advance(60_000);

    const advice = JSON.stringify([await problemsOf(cluster), await scene.explain("db")]);
    t.notRegex(advice, /node replace|volume (restore|forget)/);
    for (const selection of ["--lost", "data wal"])
      t.regex(await skein(`volume restore ${selection}`), /w1 is rebooting, not lost/);
    t.deepEqual(scene.hostsWith("data"), ["w1"]);

    await cluster.sim.advance(120_000);
    await follow(scene, await lostCommands(t, scene));
    t.is(contents(), "data=old wal=old");
  },
);
