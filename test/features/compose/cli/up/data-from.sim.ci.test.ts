import test from "ava";
import { pointsOf } from "../../../../scripted-runs/standby/points.ts";
import { outcomeOf } from "../../../volumes/command-line.ts";
import { VolumeScene } from "../../../volumes/scene.ts";

const service = (volume: string, constraint: string) => ({
  image: "app.invalid/db:1",
  restart: "always",
  volumes: [`${volume}:/data`],
  "x-skein": { standby: "manual" },
  deploy: { placement: { constraints: [constraint] }, update_config: { monitor: "100ms" } },
});

/** The constraints give `db` and `files` different homes. */
async function openShop(settings?: object) {
  const scene = await VolumeScene.up(1, { networkDrivers: ["overlay"] });
  const run = (line: string, version = "1"): Promise<string> => {
    const services = {
      db: {
        ...service("db", "node.hostname!=w3"),
        environment: { version },
        ...(settings && { "x-skein": settings }),
      },
      files: { ...service("files", "node.hostname==w3"), "x-skein": settings ?? { history: "1d" } },
    };
    const files = {
      "/shop/compose.yaml": JSON.stringify({ services, volumes: { db: {}, files: {} } }),
    };
    return outcomeOf(scene.cluster, line, { files, folder: "/shop" });
  };
  const volumesOf = (name: string) => scene.volumesOn(scene.hostOf(name));
  const write = async (name: string, text: string): Promise<void> => {
    volumesOf(name).write(name, text);
    await scene.cluster.sim.advance(80_000);
  };
  return { scene, run, write, read: (name: string) => volumesOf(name).get(name)?.data };
}

test.serial(
  "data-from: copies to the standby's node, and repeats a refresh that has failed",
  async (t) => {
    const { scene, run, write, read } = await openShop();
    t.regex(await run("up --wait-timeout 120"), /^0/);
    await write("shop_db", "one");
    t.regex(await run("up -p staging --data-from shopp"), /^1.*no such project/);
    t.regex(await run("up -p staging --data-from shop --plan"), /staging_db: point of shop_db/);
    t.is(await scene.volume("staging_db"), undefined);

    t.regex(await run("up -p staging --data-from shop"), /^0/);
    t.is(read("staging_db"), "one");
    t.is(scene.hostOf("staging_db"), (await scene.volume("shop_db"))!.standby!.hostname);

    await write("shop_db", "two");
    let isArmed = true;
    scene.cluster.witness(({ changes }) => {
      if (
        !isArmed ||
        !changes.some(({ kind, action }) => kind === "service" && action === "remove")
      )
        return;
      isArmed = false;
      for (const pool of scene.cluster.machine("w3").engine.pools.byId.values())
        pool.points?.clear();
    });
    t.regex(await run("up -p staging --data-from shop -y"), /^1[^]*repeat the command/);
    t.regex(await run("up -p staging"), /^1.*data of staging is incomplete/);
    await write("shop_files", "logo");
    t.regex(await run("up -p staging --data-from shop"), /^0/);
    t.deepEqual([read("staging_db"), read("staging_files")], ["two", "logo"]);

    scene.volumesOn(scene.hostOf("shop_db")).write("shop_db", "three");
    t.regex(await run("up", "2"), /^0/);
    t.regex(await run("up -p trial --data-from shop"), /^0/);
    t.is(read("trial_db"), "three", "the release's point is the newest");
    const releaseOf = async (name: string) =>
      (await pointsOf({ volumes: scene }, name)).find(({ release }) => release === 2)!;
    const { id } = await releaseOf("shop_files");
    t.like(await releaseOf("shop_db"), { id, nodeIds: { length: 2 } });
  },
);

test.serial("data-from: takes backups where there are no points", async (t) => {
  const { run, write, read } = await openShop({});
  await run("up");
  await write("shop_db", "one");
  t.regex(await run("up -p staging --data-from shop"), /^1[^]*run "skein backup run"/);
  await run("backups enable /store --schedule off");
  await run("backup run");

  t.regex(await run("up -p staging --data-from shop"), /^0[^]*staging_db: backup of shop_db/);
  t.is(read("staging_db"), "one");
  t.regex(
    await run("up -p staging --data-from shop --connected -y"),
    /^1[^]*skein down -p staging/,
  );
  await run("down -p staging");
  t.regex(await run("up -p staging --data-from shop --connected -y"), /^0[^]*CAN reach/);
});
