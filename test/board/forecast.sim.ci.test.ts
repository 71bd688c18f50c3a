import test from "ava";
import { KEPT_IMAGES } from "../../src/manager/replicated-store/records/kept-images.ts";
import type { WriteTx } from "../../src/manager/store/store.ts";
import type { NodeFailure, RiskReport } from "../../src/model/board/risks.ts";
import { NodeSpec_Availability, makeKeptImage } from "../../src/model/generated/types.ts";
import { keptIdOf, keptKey } from "../../src/model/images/kept.ts";
import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { runLine } from "../features/volumes/command-line.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import { ENTRY_JOB, dnsRecordOf, publicAddressOf, storeEntryImage } from "../support/entry.ts";
import { boardOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

const CREATE = "skein service create --detach --no-resolve-image --name";
const RESERVING_DATABASE = "--standby auto --mount src=data,dst=/data --reserve-memory 4g busybox";
const STANDBY = { labels: { [LABELS.standby.key]: "auto" } };

function inShop(key: string): string {
  return `${CREATE} shop_${key} -l ${STACK_LABEL}=shop -l ${LABELS.composeService.key}=${key}`;
}

function reportOf({ cluster }: VolumeScene): Promise<RiskReport> {
  return cluster.sim.finish(boardOf(cluster).risks(never));
}

async function failureOf(scene: VolumeScene, host: string): Promise<NodeFailure> {
  return (await reportOf(scene)).nodes.find(({ name }) => name === host)!;
}

async function run({ cluster }: VolumeScene, command: string): Promise<void> {
  await runLine(cluster, command.replace("service update", "$& --detach").replaceAll("'", ""));
  await cluster.sim.advance(8000);
}

test.serial(
  "risks: an entry job that is tied to the failing host keeps its visitors",
  async (t) => {
    const scene = await VolumeScene.up(1, { networkDrivers: ["overlay"] });
    const { cluster } = scene;
    const record = dnsRecordOf(cluster);
    for (const host of ["w1", "w2"])
      await scene.labelNode(host, { [LABELS.entry.key]: publicAddressOf(cluster, host) });
    await cluster.sim.finish(cluster.managers[0]!.store.update(storeEntryImage));
    await scene.do(() => cluster.operator.call(ControlService.CreateService, { spec: ENTRY_JOB }));
    await run(scene, `${CREATE} web -p 80:80 busybox`);
    await run(scene, "skein service update --constraint-add node.hostname==w1 dns");

    t.is((await failureOf(scene, "w2")).notes.at(-1), "dns sends visitors to the other nodes.");
    const { keepsEntry, notes } = await failureOf(scene, "w1");
    t.false(keepsEntry);
    t.is(notes.at(-1), "Visitors are still sent to it, because dns can run on no other node.");

    const risk = (await reportOf(scene)).risks.find(({ key }) => key === "entry:dns");
    t.is(risk?.title, "dns cannot run if w1 fails");
    await run(scene, risk!.command!);
    t.is((await failureOf(scene, "w1")).notes.at(-1), "dns sends visitors to the other nodes.");
    await scene.lose("w1");
    t.is(record.writes.at(-1), publicAddressOf(cluster, "w2"));
  },
);

test.serial(
  "risks: a cluster's patience that delays a failover is named, and opens no risk",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.create("db", ["data"], STANDBY);
    const home = scene.hostOf("db");
    const { risks } = await reportOf(scene);
    const usual = await failureOf(scene, home);

    await run(scene, "skein swarm update --patience 1m");

    const { services, notes } = await failureOf(scene, home);
    t.true(services[0]!.awayMs! > 60_000);
    t.regex(notes[0]!, /^The cluster's patience of .* delays the failover of db\./);
    t.is((await reportOf(scene)).risks.length, risks.length);
    await run(scene, /"(.*)"/.exec(notes[0]!)![1]!);
    await scene.cluster.sim.advance(60_000);
    t.like(await failureOf(scene, home), { services: usual.services, notes: usual.notes });
  },
);

test.serial("risks: a project's services that need the lost one are named", async (t) => {
  const scene = await VolumeScene.up();
  await run(scene, `${inShop("db")} busybox`);
  await run(scene, `${inShop("api")} --replicas 3 -e URL=postgres://db/shop busybox`);
  await run(scene, `${inShop("web")} --replicas 3 -e API=api:80 busybox`);
  await run(scene, `${inShop("idle")} --replicas 0 -e DB_HOST=db busybox`);

  const [loss, ...others] = (await failureOf(scene, scene.hostOf("shop_db"))).services;

  t.deepEqual([loss!.dependents, others], [["shop_api", "shop_web"], []]);
  t.regex(loss!.text, /shop_api, shop_web depend on it/);
});

test.serial("risks: a slow health check delays a plain service, but not a project's", async (t) => {
  const scene = await VolumeScene.up();
  const checked = "--health-cmd true --health-interval 60s busybox";
  await run(scene, `${CREATE} plain ${checked}`);
  await run(scene, `${inShop("web")} ${checked}`);

  const losses = (await reportOf(scene)).nodes.flatMap(({ services }) => services);

  const times = Object.fromEntries(losses.map(({ name, awayMs }) => [name, awayMs]));
  t.deepEqual(times, { plain: 75_000, shop_web: 15_000 });
});

test.serial("risks: replicas that move leave the standby its room", async (t) => {
  const scene = await VolumeScene.up();
  await scene.setAvailability("w3", NodeSpec_Availability.DRAIN);
  await run(scene, `${CREATE} db ${RESERVING_DATABASE}`);
  await run(scene, `${CREATE} web --replicas 2 --reserve-memory 3g busybox`);
  const home = scene.hostOf("db");

  t.like((await failureOf(scene, home)).services, [
    { name: "web", effect: "degraded", running: 1 },
    { name: "db", effect: "interrupted" },
  ]);
  await scene.lose(home);
  const running = scene.cluster.machines.flatMap(({ engine }) => engine.running);
  t.deepEqual(running.map(({ task }) => task.serviceAnnotations.name).sort(), ["db", "web"]);
});

test.serial("risks: a replacement whose image is not kept needs the registry", async (t) => {
  const scene = await VolumeScene.up();
  const { sim, managers } = scene.cluster;
  await run(scene, `${inShop("web")} busybox`);
  const recordError = (tx: WriteTx): void => {
    const id = keptIdOf(tx.services.byName("shop_web")!, tx.nodes.all()[0]);
    KEPT_IMAGES.put(tx, keptKey(id), makeKeptImage({ ...id, error: "access is denied" }));
  };
  await sim.finish(managers[0]!.store.update(recordError));

  const { notes } = await failureOf(scene, scene.hostOf("shop_web"));

  t.is(notes[0], "shop_web may need its registry to start again, because access is denied.");
});

test.serial("risks: a standby whose room was taken is a risk", async (t) => {
  const scene = await VolumeScene.up();
  await run(scene, `${CREATE} db ${RESERVING_DATABASE}`);
  await run(scene, `${CREATE} web --replicas 2 --reserve-memory 5g busybox`);

  const [loss] = (await failureOf(scene, scene.hostOf("db"))).services;

  t.regex(loss!.text, /^stays away, because its standby would not take over: .*memory/);
  t.true((await reportOf(scene)).risks.some(({ key }) => key === "failover:db"));
});

test.serial("risks: plain DNS records are advice, until the names are proxied", async (t) => {
  const scene = await VolumeScene.up(1, { networkDrivers: ["overlay"] });
  const { cluster } = scene;
  const advised = async () =>
    (await reportOf(scene)).advice?.find(({ key }) => key === "plain-dns");
  for (const host of ["w1", "w2"])
    await scene.labelNode(host, { [LABELS.entry.key]: publicAddressOf(cluster, host) });
  await cluster.sim.finish(cluster.managers[0]!.store.update(storeEntryImage));
  await scene.do(() => cluster.operator.call(ControlService.CreateService, { spec: ENTRY_JOB }));
  await run(scene, `${CREATE} web -p 80:80 busybox`);
  t.is(await advised(), undefined);

  const zone = `--label-add ${LABELS.entryZone.key}=shop.test --label-add ${LABELS.entryNames.key}=www.shop.test`;
  await run(scene, `skein service update ${zone} dns`);
  t.regex((await advised())!.detail, /own addresses for www.shop.test/);
  await run(scene, "skein service update --env-add PROXIED=true dns");
  t.is(await advised(), undefined);
});
