import test from "ava";
import { clusterName } from "../../../../src/features/compose/cli/data/host-paths.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { MOVED_LINK } from "../../../../src/model/task/origins.ts";
import { VolumesService } from "../../../../src/wire/generated/services.ts";
import { plain, type SharedCluster, killedAfter } from "../../../manager/access/shared-cluster.ts";
import { featuresOf } from "../../../simulator/releases.ts";
import { awayIn, LINE, openCluster, reportOf, RETURN } from "./cover-scene.ts";
import { problemsOf } from "../../../board/cluster-board.ts";
import { makeConvertRequest } from "../../../../src/model/generated/types.ts";

const PATH = "/srv/data";
const DIRECTORY = clusterName("shop", PATH);
const VOLUME = `${DIRECTORY}.dir`;
const db = plain({ volumes: [`${PATH}:/data`] });

async function withDirectory(services: object = { db }): Promise<SharedCluster> {
  const shop = await openCluster();
  shop.scene.volumesOn("m1").setPath(PATH, "old");
  shop.write(services);
  await shop.must("admin", "up");
  shop.write(services, LINE);
  return shop;
}

test.serial("cover: the advice of risks covers every writer of a shared volume", async (t) => {
  await using shop = await openCluster();
  const php = plain({ volumes: ["data:/data"] });
  const top = { volumes: { data: {} } };
  shop.write({ nginx: php, php }, top);
  await shop.must("admin", "up");
  t.regex(
    JSON.stringify((await reportOf(shop)).risks),
    /standby: auto }\\" at the top level or for nginx/,
  );

  shop.write({ nginx: { ...php, ...LINE }, php }, top);
  await shop.must("admin", "up");

  t.deepEqual(awayIn(await reportOf(shop)), []);
});

test.serial("cover: data follows the line through down, a move and rollbacks", async (t) => {
  await using shop = await withDirectory({ db, web: db });
  const { scene } = shop;
  t.regex((await shop.run("admin", "up --yes db")).text, /shop_web uses it too/);
  await shop.must("admin", "up --yes");
  scene.volumesOn("m1").write(VOLUME, "new");
  await shop.must("admin", "down -v");
  await shop.must("admin", "up");
  await shop.cluster.sim.advance(40_000);
  await shop.must("admin", `volume move ${VOLUME}`);

  await shop.must("admin", "rollback --to 1");
  await shop.cluster.sim.advance(40_000);
  t.deepEqual([scene.volumesOn("m1").paths.get(PATH), scene.hostOf("shop_db")], ["new", "m1"]);
  t.deepEqual([scene.hostsWith(VOLUME), await scene.volume(VOLUME)], [[], undefined]);

  scene.volumesOn("m1").setPath(PATH, "newer");
  await shop.must("admin", "rollback --to 2 --yes");
  t.is(scene.volumesOn("m1").get(VOLUME)?.data, "newer");
});

test.serial("cover: a service's own rollback does not start on the former path", async (t) => {
  await using shop = await withDirectory();
  await shop.must("admin", "up --yes");

  await shop.must("admin", "service rollback --detach shop_db");
  await shop.cluster.sim.advance(30_000);

  t.regex(await shop.scene.explain("shop_db"), /has the data of \/srv\/data now: run "skein up"/);
  await shop.must("admin", "up");
});

test.serial(
  "cover: a deployer gets its volumes copied, and nothing of a host's path",
  async (t) => {
    await using shop = await withDirectory();
    await shop.must("admin", "up --yes");
    await shop.must("admin", "down");

    t.not((await shop.run("deployer", "up --yes")).code, 0);
    t.not((await shop.run("deployer", `volume rm ${VOLUME}`)).code, 0);
    const create = "service create --detach --name shop_x --label com.docker.stack.namespace=shop";
    for (const [flag, refusal] of [
      [`--mount src=${VOLUME},dst=/data`, /is a directory of a host/],
      ['--container-label skein.origins={"shop_own":"/srv/other"}', /skein.origins/],
    ] as const)
      t.regex((await shop.run("deployer", `${create} ${flag} app.invalid/app:1`)).text, refusal);

    shop.write(
      { web: plain({ volumes: ["own:/own", "/cache"] }) },
      { ...LINE, volumes: { own: {} } },
    );
    await shop.must("deployer", "up");
    t.deepEqual(awayIn(await reportOf(shop)), []);
  },
);

for (const name of [DIRECTORY, VOLUME]) {
  for (const afterMs of [300, 1_500, 3_000]) {
    test.serial(
      `cover: up completes a conversion of ${name} that lost its power after ${afterMs} ms`,
      async (t) => {
        await using shop = await withDirectory();
        const { scene, cluster } = shop;
        const isBack = name === VOLUME;
        const volumes = scene.volumesOn("m1");
        if (isBack) {
          await shop.must("admin", "up --yes");
          volumes.write(VOLUME, "new");
          shop.write({ db }, RETURN);
        }
        await shop.must("admin", "compose stop");
        const request = makeConvertRequest({ name, nodeId: scene.idOf("m1"), path: PATH });
        cluster.operator
          .read(VolumesService.Convert, request, 10_000, () => undefined)
          .catch(() => undefined);
        await cluster.sim.advance(afterMs);
        await scene.lose("m1");
        await scene.recover("m1");

        await shop.must("admin", "up --yes");

        t.is(volumes.paths.get(PATH), isBack ? "new" : MOVED_LINK + VOLUME);
        if (!isBack) t.is(volumes.get(VOLUME)?.data, "old");
      },
    );
  }
}

test.serial("cover: a laptop's written file becomes a volume, which is filled once", async (t) => {
  await using shop = await openCluster();
  shop.writeFile("shop/acme.json", "first keys");
  shop.write({ proxy: plain({ volumes: ["./acme.json:/acme.json"] }) }, LINE);
  await shop.must("admin", "up --yes");
  shop.writeFile("shop/acme.json", "other keys");

  t.notRegex(await shop.must("admin", "up"), /Updating/);

  const { source, volumeOptions } = shop.container("shop_proxy")!.mounts[0]!;
  t.is(volumeOptions?.subpath, "skein-single-file");
  t.regex(shop.scene.volumesOn("m1").get(source)!.data, /^skein-single-file[^]*first keys/);
  t.deepEqual(awayIn(await reportOf(shop)), []);
});

test.serial("cover: a directory stays while a manager is older", async (t) => {
  await using shop = await withDirectory();
  await shop.scene.lose("m3");
  shop.cluster.machine("m3").features = featuresOf("0.4.0");
  await shop.scene.recover("m3");

  t.regex(
    await shop.must("admin", "up --yes"),
    /WARNING: db: no standby or history of .*skein upgrade/,
  );
  shop.write({ db: { ...db, ...LINE } });
  t.regex((await shop.run("admin", "up --yes")).text, /skein upgrade"\nNothing was changed/);
  t.is(shop.scene.volumesOn("m1").paths.get(PATH), "old");
});

test.serial(
  "cover: data returns to its first host only without a superseded copy there",
  async (t) => {
    await using shop = await withDirectory();
    const { scene } = shop;
    await shop.must("admin", "up --yes");
    await scene.lose("m1");
    await scene.recover("m1");
    scene.volumesOn(scene.hostOf("shop_db")).write(VOLUME, "new");
    shop.write({ db }, RETURN);
    t.regex((await shop.run("admin", "up --plan")).text, /WARNING: m1 .* stays a broken link/);

    await shop.must("admin", `volume rm --yes --superseded ${VOLUME}`);
    await shop.must("admin", "up");

    t.is(scene.volumesOn("m1").paths.get(PATH), "new");
  },
);

test.serial(
  "cover: a mount of a converted directory's parent is refused until the data is back",
  async (t) => {
    await using shop = await withDirectory();
    await shop.must("admin", "up --yes");
    const wider = { db: plain({ volumes: ["/srv:/all"] }) };

    for (const top of [LINE, {}]) {
      shop.write(wider, top);
      t.regex((await shop.run("admin", "up --yes")).text, /\/srv would lack \/srv\/data/);
    }

    shop.write({ db }, RETURN);
    await shop.must("admin", "up --yes");
    shop.write(wider);
    await shop.must("admin", "up --yes");
  },
);

test.serial(
  "cover: the board names the conversion of a killed up, and the leader finishes it",
  async (t) => {
    await using shop = await withDirectory();
    const { engine } = shop.cluster.machine("m1");
    engine.fateOf = () => ({ stubborn: true });

    await shop.run("admin", "up --yes", { onCall: killedAfter("/BeginCutover") });
    t.like(await problemsOf(shop.cluster), [{ title: "The deployment of shop has not finished" }]);
    await shop.cluster.sim.advance(40_000);
    t.deepEqual([shop.scene.hostsOf("shop_db"), engine.volumes.get(VOLUME)?.data], [["m1"], "old"]);

    await shop.must("admin", "up --yes --take-lock");
    await shop.must("admin", "compose stop");
    t.deepEqual(await problemsOf(shop.cluster), []);
  },
);

test.serial("cover: a restore names the backups from before a conversion", async (t) => {
  await using shop = await withDirectory();
  for (const line of [
    "up --yes",
    "backups enable /store --schedule off",
    "backups run",
    "rollback",
  ])
    await shop.must("admin", line);

  const command = `volume restore ${VOLUME} --as NAME`;
  const { text } = await shop.run("admin", `volume restore ${DIRECTORY} --at 0s --as NAME`);
  t.true(text.includes(command), text);
  t.regex(await shop.must("admin", command), /Restored NAME/);
});

test.serial(
  "cover: a node that only lists the volume's name can neither convert nor return it",
  async (t) => {
    await using shop = await openCluster();
    const { scene, cluster } = shop;
    await scene.labelNode("m1", { [LABELS.tiedPath.key + DIRECTORY]: PATH });
    await scene.addCopy(VOLUME, "w1");

    for (const name of [DIRECTORY, VOLUME]) {
      const request = makeConvertRequest({ name, nodeId: scene.idOf("w1"), path: PATH });
      const call = cluster.operator.read(VolumesService.Convert, request, 20_000, () => undefined);
      await t.throwsAsync(cluster.sim.finish(call), {
        message: name === VOLUME ? /the data of \S+ is in/ : /has moved/,
      });
    }
  },
);

test.serial("cover: a volume stays if its path has changed since it was put back", async (t) => {
  await using shop = await withDirectory();
  await shop.must("admin", "up --yes");
  const volumes = shop.scene.volumesOn("m1");
  volumes.setPath(PATH, "a part");
  shop.write({ db }, RETURN);

  t.regex((await shop.run("admin", "up --yes")).text, /so the volume stays/);

  t.is(volumes.get(VOLUME)?.data, "old");
  await shop.must("admin", `volume rm --yes ${VOLUME}`);
});

test.serial("cover: an old branch leaves a directory in its volume, with its points", async (t) => {
  await using shop = await withDirectory();
  await shop.must("admin", "up --yes");
  shop.write({ db });

  t.regex(await shop.must("admin", "up --yes"), /stays in volume .* set history: off/);
  shop.scene.volumesOn("m1").write(VOLUME, "damaged");
  await shop.cluster.sim.advance(70_000);
  await shop.must("admin", "rollback --data --yes");

  t.is(shop.scene.volumesOn("m1").get(VOLUME)?.data, "old");
});
