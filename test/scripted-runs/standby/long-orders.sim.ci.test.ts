import test from "ava";
import { longOrderCheck } from "../../../src/features/standby/manager/long-orders.ts";
import { poolOrder } from "../../../src/features/standby/manager/standby-call.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import {
  makeExportVolumeRequest,
  makeImportVolumeRequest,
  makeRestoreVolumesRequest,
  makeVolumeChunk,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { BackupsService, VolumesService } from "../../../src/wire/generated/services.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { SimRepositories } from "../../simulator/repositories.ts";
import { AUTO, copiedWith, deploy, member, poolOf } from "./projects.ts";

const NO_POOL = { [LABELS.history.key]: "off" };
const BOTH = ["shop_db", "shop_files"];
/** A round that begins late, and carries a slice of a copy. */
const MAX_LAG_MS = 25_000;

/** A database with a standby on w1, beside uploads whose copy takes 100 s. */
async function shopScene(files: Readonly<Record<string, string>>): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  const onW1 = ["node.hostname==w1"];
  await deploy(scene, member("shop_db", NO_POOL, onW1), member("shop_files", NO_POOL, onW1));
  for (const name of BOTH) scene.volumesOn("w1").write(name, "0;");
  await deploy(scene, member("shop_db"), member("shop_files", files));
  await scene.cluster.sim.advance(40_000);
  scene.cluster.sim.sizes.set("shop_files", 10e9);
  return scene;
}

/** Writes to the database for this long. Returns the greatest lag of its standby. */
async function watchLag(scene: VolumeScene, ms: number): Promise<number> {
  const { sim } = scene.cluster;
  let lagMs = 0;
  for (const endMs = sim.nowMs + ms; sim.nowMs < endMs;) {
    scene.volumesOn("w1").write("shop_db", `${sim.nowMs};`);
    await sim.advance(5_000);
    lagMs = Math.max(lagMs, sim.wallMs - (await scene.volume("shop_db"))!.standby!.copiedMs);
  }
  return lagMs;
}

test.serial("long orders: the database fails over while a volume enters its pool", async (t) => {
  const scene = await shopScene(NO_POOL);
  await deploy(scene, member("shop_files"));
  t.true((await watchLag(scene, 90_000)) < MAX_LAG_MS);
  t.is(poolOf(scene, "shop_files"), "");

  await scene.lose("w1");

  t.not(scene.hostOf("shop_db"), "w1");
});

test.serial("long orders: no round has more than a slice of a volume that enters", async (t) => {
  const scene = await shopScene(NO_POOL);
  await deploy(scene, member("shop_files"));

  t.true((await watchLag(scene, 300_000)) < MAX_LAG_MS);

  t.deepEqual(await copiedWith(scene, "shop_db"), BOTH);
});

test.serial("long orders: the rounds continue while a volume leaves the pool", async (t) => {
  const scene = await shopScene(AUTO);
  await deploy(scene, member("shop_files", NO_POOL));

  t.true((await watchLag(scene, 140_000)) < MAX_LAG_MS);

  t.is(poolOf(scene, "shop_files"), "");
});

test.serial("long orders: the database fails over during an export of its neighbour", async (t) => {
  const scene = await shopScene(AUTO);
  const request = makeExportVolumeRequest({ name: "shop_files", stop: true });
  scene.cluster.operator.read(VolumesService.Export, request, 600_000).catch(() => undefined);
  t.true((await watchLag(scene, 75_000)) < MAX_LAG_MS);
  t.deepEqual(scene.hostsOf("shop_files"), []);

  await scene.lose("w1");

  t.not(scene.hostOf("shop_db"), "w1");
});

test.serial("long orders: the database fails over during an import of its neighbour", async (t) => {
  const scene = await shopScene(AUTO);
  const { cluster } = scene;
  await runLine(cluster, "skein service scale -d shop_files=0");
  await cluster.sim.advance(15_000);
  const { signal } = new AbortController();
  const upload = cluster.managers[0]!.control().clientStream(VolumesService.Import, { signal });
  const start = { name: "shop_files", replace: true, nodeId: scene.idOf("w3") };
  await cluster.sim.finish(upload.send(makeImportVolumeRequest(start)));
  const chunk = makeVolumeChunk({ data: Buffer.from("x") });
  const sendFor = async (seconds: number): Promise<number> => {
    let lagMs = 0;
    for (let sent = 0; sent < seconds; sent += 5) {
      await cluster.sim.finish(upload.send(makeImportVolumeRequest({ chunk })).catch(() => {}));
      lagMs = Math.max(lagMs, await watchLag(scene, 5_000));
    }
    return lagMs;
  };
  t.true((await sendFor(75)) < MAX_LAG_MS);
  t.is(cluster.view((tx) => VOLUME_HOMES.get(tx, "shop_files"))?.hold?.activity, "imported on w3");

  cluster.machine("w1").losePower();
  await sendFor(45);

  t.not(scene.hostOf("shop_db"), "w1");
});

test.serial(
  "long orders: the database fails over while a backup is restored as a copy",
  async (t) => {
    const scene = await shopScene(AUTO);
    const { cluster } = scene;
    cluster.sim.sizes.set("shop_files", 1e6);
    await runLine(cluster, "skein backup enable /store --schedule off");
    await runLine(cluster, "skein backup run");
    SimRepositories.on(cluster.network).downloadMs = 400_000;
    const copy = { names: ["shop_files"], newName: "look", nodeId: scene.idOf("w3") };
    const steps: string[] = [];
    const restore = cluster.operator.read(
      BackupsService.Restore,
      makeRestoreVolumesRequest(copy),
      900_000,
      ({ step }) => steps.push(step),
    );
    await watchLag(scene, 20_000);

    await scene.lose("w1");

    t.not(scene.hostOf("shop_db"), "w1");
    await cluster.sim.finish(restore, 900_000);
    t.true(steps.includes("restored"));
  },
);

test.serial("long orders: a home of 0.6.0 gets no round while a volume enters", async (t) => {
  const scene = await shopScene(NO_POOL);
  const home = scene.cluster.machine("w1");
  home.features = featuresOf("0.6.0");
  home.kill();
  home.start();
  await deploy(scene, member("shop_files"));

  t.true((await watchLag(scene, 320_000)) > 90_000);

  t.deepEqual(await copiedWith(scene, "shop_db"), BOTH);
});

test.serial("long orders: one that holds the rounds of running services is a bug", async (t) => {
  const scene = await shopScene(AUTO);
  const { cluster } = scene;
  const node = cluster.view((tx) => tx.nodes.get(scene.idOf("w1")))!;
  const store = { view: cluster.view.bind(cluster) };
  const checkOf = (holdsRounds: boolean) =>
    longOrderCheck(store, { holdsRounds: () => holdsRounds }, BOTH);

  t.throws(() => checkOf(true)(node, poolOrder("pool-check", {})), { message: /stops the rounds/ });
  t.notThrows(() => checkOf(false)(node, poolOrder("pool-check", {})));
  t.notThrows(() => checkOf(true)(node, poolOrder("pool-send", {})));
});
