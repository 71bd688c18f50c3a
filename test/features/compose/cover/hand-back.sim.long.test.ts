import test from "ava";
import { clusterName } from "../../../../src/features/compose/cli/data/host-paths.ts";
import { CUTOVERS } from "../../../../src/manager/replicated-store/records/project-records.ts";
import {
  makeConvertRequest,
  makeCutover,
  makeCutoverStep,
  makeUpdateProjectRequest,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { ProjectsService } from "../../../../src/wire/generated/services.ts";
import { killedAfter, plain, type SharedCluster } from "../../../manager/access/shared-cluster.ts";
import { LINE, openCluster } from "./cover-scene.ts";

const PATH = "/srv/data";
const CONVERTED = `${clusterName("shop", PATH)}.dir`;
const DOWN = "down --to-compose m1 --yes";

/** The data comes from m1, and has new writes on `home`. */
async function deployedOn(home: string): Promise<SharedCluster> {
  const shop = await openCluster();
  const { scene, cluster } = shop;
  scene.volumesOn("m1").setPath(PATH, "old");
  const db = plain({ volumes: [`${PATH}:/files`, "db:/data"] });
  shop.write({ db }, { ...LINE, volumes: { db: {} } });
  await shop.must("admin", "up --yes");
  await cluster.sim.advance(30_000);
  if (home !== "m1") await scene.move("shop_db", home);
  for (const name of [CONVERTED, "shop_db"]) scene.volumesOn(home).write(name, "new");
  await cluster.sim.advance(30_000);
  return shop;
}

function resultOf({ scene }: SharedCluster): object {
  const volumes = scene.volumesOn("m1");
  const { data, poolId = "", isSuperseded } = volumes.get("shop_db") ?? {};
  return {
    path: volumes.paths.get(PATH),
    data,
    poolId,
    isSuperseded,
    tasks: scene.hostsOf("shop_db"),
  };
}

const BACK = { path: "new", data: "new", poolId: "", isSuperseded: false, tasks: [] };

for (const home of ["m1", "m2"]) {
  test.serial(
    `to-compose: the data from ${home} is plain, and a repeat changes nothing`,
    async (t) => {
      await using shop = await deployedOn(home);

      for (let run = 0; run < 2; run++) {
        await shop.must("admin", DOWN);
        await shop.cluster.sim.advance(60_000);
        t.deepEqual(resultOf(shop), BACK);
      }
      t.deepEqual((await shop.scene.volume("shop_db"))?.survivors, []);
    },
  );

  for (const [phase, doneCount] of [
    ["preparing", 0],
    ["stopping", 0],
    ["moving", 0],
    ["moving", 1],
  ] as const) {
    for (const victim of new Set(["m1", home])) {
      const when = `while it is ${phase}, after ${doneCount} steps`;
      test.serial(
        `to-compose: from ${home}, a power cut of ${victim} ${when} loses nothing`,
        async (t) => {
          await using shop = await deployedOn(home);
          const { cluster } = shop;
          const machine = cluster.machine(victim);
          let hasDied = false;
          cluster.witness(({ changes }) => {
            const resources = changes.flatMap(({ kind, object }) =>
              kind === "resource" ? object : [],
            );
            const isDue = CUTOVERS.valuesIn(resources).some(
              (each) =>
                each.phase === phase &&
                each.steps.filter(({ isDone }) => isDone).length === doneCount,
            );
            if (hasDied || !isDue) return;
            hasDied = true;
            cluster.sim.schedule(5, () => machine.losePower());
            cluster.sim.schedule(40_000, () => machine.start());
          });

          await shop.run("admin", DOWN, { onCall: killedAfter("/BeginCutover") });
          await cluster.sim.advance(150_000);
          await shop.must("admin", `${DOWN} --take-lock`);

          t.true(hasDied);
          t.deepEqual(resultOf(shop), BACK);
        },
      );
    }
  }
}

test.serial("to-compose: other files at the path refuse it while the services run", async (t) => {
  await using shop = await deployedOn("m2");
  shop.scene.volumesOn("m1").setPath(PATH, "other");

  t.regex((await shop.run("admin", DOWN)).text, /cannot hand the data back: m1: .*exists/);

  t.deepEqual(shop.scene.hostsOf("shop_db"), ["m2"]);
  t.is(shop.scene.volumesOn("m1").paths.get(PATH), "other");
});

for (const isReleased of [true, false]) {
  const end = isReleased ? "has stopped Compose" : "ends";
  test.serial(`adoption: a volume stays as it is until the command ${end}`, async (t) => {
    await using shop = await openCluster();
    const { cluster, scene } = shop;
    const volumes = scene.volumesOn("m1");
    volumes.create("shop_db", true, "old");
    await shop.lock("admin");
    const convert = makeConvertRequest({
      form: "pooled",
      name: "shop_db",
      nodeId: scene.idOf("m1"),
    });
    const begin = (isHeld: boolean): Promise<unknown> => {
      const cutover = makeCutover({ name: "shop", steps: [makeCutoverStep({ convert })], isHeld });
      return shop.call("admin", ProjectsService.BeginCutover, cutover, "shop admin");
    };
    await begin(true);
    await cluster.sim.advance(10_000);
    await cluster.sim.finish(cluster.managerOf(cluster.leader!)!.transferLeadership());
    await cluster.sim.advance(10_000);
    t.falsy(volumes.get("shop_db")?.poolId);
    volumes.write("shop_db", "new");

    const unlock = makeUpdateProjectRequest({ name: "shop", lockId: "admin", unlock: true });
    await (isReleased ? begin(false) : shop.call("admin", ProjectsService.Update, unlock));
    await cluster.sim.advance(20_000);

    t.deepEqual(
      [volumes.get("shop_db")?.data, Boolean(volumes.get("shop_db")?.poolId)],
      ["new", isReleased],
    );
    t.not(
      cluster.view((tx) => CUTOVERS.get(tx, "shop")?.phase),
      "stopping",
    );
  });
}

test.serial("hand-back: the proxy ends with its last route", async (t) => {
  await using shop = await openCluster();
  await shop.scene.setClusterLabels({ [LABELS.proxy.key]: "on" });
  const web = plain({ volumes: ["db:/data"], "x-skein": { route: "shop.test:80" } });
  shop.write({ web }, { ...LINE, volumes: { db: {} } });
  await shop.must("admin", "up --yes");
  await shop.cluster.sim.advance(30_000);
  shop.scene.volumesOn(shop.scene.hostOf("shop_web")).write("shop_db", "new");

  t.regex(await shop.must("admin", DOWN), /The proxy is disabled, so ports 80 and 443 are free/);

  t.deepEqual(
    shop.cluster.view((tx) => [...tx.services.all(), ...tx.secrets.all()]),
    [],
  );
  t.is(shop.scene.volumesOn("m1").get("shop_db")?.data, "new");
});

test.serial("hand-back: it is refused if a copy of the project has taken the data", async (t) => {
  await using shop = await openCluster();
  for (const project of ["shop", "green"])
    shop.write(
      { db: plain({ volumes: ["db:/rows"] }) },
      { volumes: { db: { name: "common" } } },
      project,
    );
  await shop.must("admin", "up");
  await shop.must("admin", "down");
  await shop.must("admin", "up --yes", { project: "green" });

  t.regex((await shop.run("admin", DOWN)).text, /green_db (has taken|uses it)/);

  await shop.must("admin", "down", { project: "green" });
  const text = await shop.must("admin", `${DOWN} -p green -f compose.yaml`);
  t.regex(text, /Now run "docker compose -p green -f compose.yaml up -d"/);
});
