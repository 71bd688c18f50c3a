import test from "ava";
import type { Risk } from "../../src/model/board/risks.ts";
import { Mount_Type, NodeSpec_Availability } from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { backedUp } from "../features/backups/backed-up.ts";
import { runLine, withoutNewHost } from "../features/volumes/command-line.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import { boardOf, problemsOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

const PROJECT = { "com.docker.stack.namespace": "shop", [LABELS.composeService.key]: "db" };
const ON_W1 = ["node.hostname==w1"];

async function risksOf({ cluster }: VolumeScene, keys: RegExp): Promise<readonly Risk[]> {
  const { risks } = await cluster.sim.finish(boardOf(cluster).risks(never));
  return risks.filter(({ key }) => keys.test(key));
}

async function follow({ cluster }: VolumeScene, command: string): Promise<void> {
  await runLine(cluster, withoutNewHost(command).replace("service update", "$& --detach"));
  await cluster.sim.advance(45_000);
}

test.serial("risks: a constraint that keeps a service with its files must stay", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("db", ["/srv/db"], { constraints: ON_W1, mount: { type: Mount_Type.BIND } });

  const [risk] = await risksOf(scene, /^constraint/);
  t.is(risk!.command, undefined);
  t.regex(risk!.advice, /without the files in \/srv\/db/);
});

test.serial("risks: a project's constraint is removed from its file", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("shop_db", ["data"], { constraints: ON_W1, labels: PROJECT });

  const [risk] = await risksOf(scene, /^constraint/);
  t.is(risk!.command, "skein up");
  t.regex(risk!.advice, /remove node.hostname==w1 from the constraints of db/);
  await scene.lose("w1");
  t.regex(await scene.explain("shop_db"), /in the Compose file too/);
});

test.serial("risks: a drained node that would take the service is named", async (t) => {
  const scene = await VolumeScene.up();
  await scene.setAvailability("w2", NodeSpec_Availability.DRAIN);
  await scene.create("web", [], { constraints: ["node.role==worker", "node.hostname!=w3"] });

  t.like(await risksOf(scene, /^constraint/), [
    { command: "skein node update --availability active w2" },
  ]);
});

test.serial("risks: an anonymous volume is data without a home", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("db", [""]);

  t.regex((await risksOf(scene, /^files/))[0]!.detail, /without the files in db:\/data0/);
});

test.serial("risks: the commands close a host port, and add an autoscaled replica", async (t) => {
  const scene = await VolumeScene.up();
  await scene.labelNode("w1", { [LABELS.entry.key]: "203.0.113.1" });
  const create = "skein service create --detach --no-resolve-image --name";
  const ports = "-p mode=host,target=5432,published=5432 -p mode=host,target=6379,published=6379";
  await follow(scene, `${create} db --constraint ${ON_W1.join()} ${ports} busybox`);
  await follow(scene, `${create} web --autoscale 1..4 -p mode=host,target=80 busybox`);

  const risks = await risksOf(scene, /^(port|replicas)/);
  t.like(risks, [{ key: "port:db" }, { command: "skein service update --autoscale 2..4 web" }]);
  for (const { command } of risks) await follow(scene, command!);

  t.deepEqual(await risksOf(scene, /^(port|replicas)/), []);
});

test.serial("risks: followed in order, they lead to a failover that is one problem", async (t) => {
  const scene = await VolumeScene.up(3);
  await scene.labelNode("w1", { db: "true" });
  await scene.create("db", ["data"], { constraints: ["node.labels.db==true"] });

  for (const { command } of await risksOf(scene, /:db$/)) {
    await follow(scene, command!);
    t.deepEqual(await problemsOf(scene.cluster), []);
  }
  await scene.lose("w1");
  await scene.cluster.sim.advance(60_000);

  const [problem, ...others] = await problemsOf(scene.cluster);
  t.like(problem, { consequences: [{ key: "failover/data" }, { key: "standby/data" }] });
  t.deepEqual(others, []);
});

test.serial("status: a standby that needs three managers names the promotion", async (t) => {
  const scene = await VolumeScene.up();
  await follow(scene, "skein node update --availability active m1");
  await scene.labelNode("m1", { db: "true" });
  await scene.create("db", ["data"], { constraints: ["node.labels.db==true"] });
  await scene.labelNode("w1", { db: "true" });
  await follow(scene, "skein service update --detach --standby auto db");

  t.like(await problemsOf(scene.cluster), [{ command: "skein node promote w1 w2" }]);
});

test.serial("lost host: a backup that is newer than the standby is restored", async (t) => {
  const { scene, cluster, skein, write, contents } = await backedUp({
    labels: { "skein.standby": "manual" },
  });
  await cluster.sim.advance(30_000);
  const refuse = (reason: string | undefined): void => {
    for (const host of ["w2", "w3"]) cluster.machine(host).engine.pools.refusal = reason;
  };
  refuse("its disk is full");
  write("newer"); // The copy of an unchanged pool stays current.
  await cluster.sim.advance(90_000);
  write("newest");
  await skein("backup run");

  const { nodes } = await cluster.sim.finish(boardOf(cluster).risks(never));
  t.like(nodes.find(({ name }) => name === "w1")!.data, [{ copy: "backup" }]);
  await scene.lose("w1");
  refuse(undefined);
  const [problem] = await problemsOf(cluster);
  const { steps } = problem!.procedures!.at(-1)!;
  t.is(steps.at(-1)!.command, "skein node replace w1 root@HOST");
  for (const { command } of steps) if (command !== undefined) await follow(scene, command);

  t.regex(contents(), /data=newest.* wal=newest/);
});

test.serial("risks: manual rebalancing is no risk once it has been chosen", async (t) => {
  const scene = await VolumeScene.up();
  await follow(scene, "skein swarm update --rebalance manual");

  t.deepEqual(await risksOf(scene, /^rebalancing/), []);
});
