import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { AUTO, announce, copiedWith, deploy, member, poolOf, watchStarts } from "./projects.ts";
import { featuresOf } from "../../simulator/releases.ts";

const BOTH = ["shop_db", "shop_files"];

test.serial(
  "project pool: its node suits a later service, whose volume an earlier one creates in it",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.create("load", [], { constraints: ["node.hostname==w2"] });
    await scene.create("more", [], { constraints: ["node.hostname==w3"] });
    const constraints = ["node.hostname!=w1"];
    await announce(scene, "db", { constraints });
    await deploy(scene, member("shop_files"));
    await deploy(scene, member("shop_init", {}, [], "shop_db"));
    t.is(poolOf(scene, "shop_db"), poolOf(scene, "shop_files"));
    await scene.remove("shop_init");
    await deploy(scene, member("shop_db", AUTO, constraints));
    t.deepEqual(await copiedWith(scene, "shop_db"), BOTH);
    t.like((await scene.volume("shop_db"))?.standby, { problem: "" });
  },
);

test.serial(
  "project pool: a pinned service, a numbered peer and another project stay outside",
  async (t) => {
    const scene = await VolumeScene.up();
    await deploy(scene, member("shop_db1"));
    const home = scene.hostOf("shop_db1");
    await deploy(scene, member("shop_db2"), member("shop_usb", AUTO, [`node.hostname==${home}`]));
    for (const host of ["w1", "w2", "w3"].filter((each) => each !== home))
      await scene.setAvailability(host, NodeSpec_Availability.PAUSE);
    await deploy(scene, member("blog_db"));
    t.is(
      new Set(["shop_db1", "shop_db2", "shop_usb", "blog_db"].map((name) => poolOf(scene, name)))
        .size,
      4,
    );
    t.not(scene.hostOf("shop_db2"), home);
  },
);

test.serial("project pool: none is shared while a manager runs 0.4", async (t) => {
  const scene = await VolumeScene.up(3);
  const machine = scene.cluster.machine("m3");
  machine.features = featuresOf("0.4.0");
  machine.kill();
  await scene.recover("m3");
  await deploy(scene, ...BOTH.map((name) => member(name)));
  t.deepEqual(await copiedWith(scene, "shop_db"), ["shop_db"]);
});

test.serial("project pool: a service without a copy yet does not block the failover", async (t) => {
  const scene = await VolumeScene.up();
  const { sim, operator } = scene.cluster;
  await deploy(scene, member("shop_db"));
  const home = scene.hostOf("shop_db");
  await sim.finish(operator.declare(member("shop_cache")));
  await sim.runUntil(() => poolOf(scene, "shop_cache") !== "", 10_000);
  await sim.advance(300);
  scene.volumesOn(home).write("shop_cache", "kept");
  await scene.lose(home);
  t.not(scene.hostOf("shop_db"), home);
  await scene.recover(home);
  t.is(scene.volumesOn(scene.hostOf("shop_cache")).get("shop_cache")?.data, "kept");
});

for (const other of ["w2", "w3"])
  test.serial(
    `project pool: data on ${other} joins only by command, and then moves with it`,
    async (t) => {
      const scene = await VolumeScene.up();
      await deploy(
        scene,
        member("shop_db", {}, ["node.hostname==w1"]),
        member("shop_files", {}, [`node.hostname==${other}`]),
      );
      scene.volumesOn(other).write("shop_files", "photo");
      // With the constraint, w1 is its standby.
      await deploy(
        scene,
        member("shop_db"),
        member("shop_files", AUTO, other === "w3" ? ["node.hostname!=w2"] : []),
      );
      await deploy(scene, member("shop_files"));
      t.is(scene.hostOf("shop_files"), other);
      t.regex(await scene.move("shop_files", other, { join: true }), /has no other pool/);

      t.is(await scene.move("shop_files", "w1", { join: true }), "");
      await scene.cluster.sim.advance(10_000);
      t.deepEqual(await copiedWith(scene, "shop_db"), BOTH);

      const third = (await scene.volume("shop_db"))?.standby?.hostname === "w2" ? "w3" : "w2";
      t.is(await scene.move("shop_db", third, { replace: true }), "");
      await scene.cluster.sim.advance(45_000);
      t.deepEqual(await copiedWith(scene, "shop_db"), BOTH);
      t.is(scene.volumesOn(third).get("shop_files")?.data, "photo");
    },
  );

for (const refusal of [undefined, "no btrfs"])
  test.serial(
    `first start: an unused volume costs no restart, with ${refusal ?? "a pool"}`,
    async (t) => {
      const scene = await VolumeScene.up();
      t.is(await scene.importVolume("shop_db", "rows"), "");
      for (const { engine } of scene.cluster.machines) engine.pools.refusal = refusal;
      const starts = watchStarts(scene);
      await announce(scene, "db", {});
      await deploy(scene, member("shop_db"));
      t.deepEqual(
        [starts, await copiedWith(scene, "shop_db")],
        [["shop_db"], refusal ? [] : ["shop_db"]],
      );
    },
  );

test.serial(
  "first update: the leader's loss at any time leaves the data whole and protected",
  async (t) => {
    for (const ms of [500, 1_500, 2_500, 4_000]) {
      const scene = await VolumeScene.up();
      await deploy(scene, member("shop_db", {}));
      const home = scene.hostOf("shop_db");
      scene.volumesOn(home).write("shop_db", "rows");
      await scene.cluster.sim.finish(
        scene.cluster.operator.alter("shop_db", () => member("shop_db")),
      );
      await scene.cluster.sim.advance(ms);
      scene.cluster.machine("m1").kill();
      await scene.recover("m1");
      await scene.cluster.sim.advance(30_000);
      await scene.lose(home);
      t.is(scene.volumesOn(scene.hostOf("shop_db")).get("shop_db")?.data, "rows");
    }
  },
);

test.serial(
  "history: a pool without a standby gains and loses one without a restart",
  async (t) => {
    const scene = await VolumeScene.up();
    const history = { [LABELS.history.key]: "7d" };
    const starts = watchStarts(scene);
    const poolCount = (): number =>
      scene.cluster.machines.reduce((sum, { engine }) => sum + engine.pools.byId.size, 0);
    await deploy(scene, member("shop_db", history));
    t.is(poolCount(), 1);
    await deploy(scene, member("shop_db", { ...history, [LABELS.standby.key]: "manual" }));
    t.is(poolCount(), 2);
    await deploy(scene, member("shop_db", history));
    await scene.remove("shop_db");
    await scene.cluster.sim.advance(30_000);
    t.like((await scene.volume("shop_db"))?.standby, { state: "local", problem: "" });
    t.deepEqual([poolCount(), starts], [1, ["shop_db"]]);
    await deploy(scene, member("shop_db", { [LABELS.history.key]: "off" }));
    await scene.cluster.sim.advance(30_000);
    t.deepEqual([poolCount(), (await scene.volume("shop_db"))?.standby], [0, undefined]);
  },
);

test.serial(
  "spread: six projects stay spread after a failover, and after a drain once the host is back",
  async (t) => {
    const scene = await VolumeScene.up();
    const names = ["a", "b", "c", "d", "e", "f"].map((each) => `${each}_db`);
    const counts = (): number[] =>
      ["w1", "w2", "w3"].map((host) => names.filter((name) => scene.hostOf(name) === host).length);
    for (const name of names) await deploy(scene, member(name));
    t.deepEqual(counts(), [2, 2, 2]);
    await scene.lose("w1");
    t.deepEqual(counts(), [0, 3, 3]);
    await scene.recover("w1");
    await scene.cluster.sim.advance(630_000);
    await scene.setAvailability("w2", NodeSpec_Availability.DRAIN);
    await scene.cluster.sim.advance(30_000);
    // The last step to an even spread is not worth a new copy.
    t.deepEqual(counts(), [2, 0, 4]);
  },
);

for (const [tight, roomy] of [
  ["w2", "w3"],
  ["w3", "w2"],
] as const)
  test.serial(`space: the standby avoids ${tight}, whose disk is nearly full`, async (t) => {
    const scene = await VolumeScene.up();
    await scene.addCopy("shop_db", "w1");
    scene.volumesOn(tight).freeBytes = 1_000;
    await deploy(scene, member("shop_db"));
    await scene.cluster.sim.advance(30_000);
    t.is((await scene.volume("shop_db"))?.standby?.hostname, roomy);
  });

test.serial(
  "project pool: a new volume and an existing one share it, whichever is deployed first",
  async (t) => {
    for (const names of [BOTH, BOTH.toReversed()]) {
      const scene = await VolumeScene.up();
      for (const host of ["w2", "w3"])
        await scene.setAvailability(host, NodeSpec_Availability.PAUSE);
      await deploy(scene, member("shop_db", {}));
      await deploy(scene, ...names.map((name) => member(name)));
      t.not(poolOf(scene, "shop_db"), "");
      t.is(poolOf(scene, "shop_files"), poolOf(scene, "shop_db"));
    }
  },
);
