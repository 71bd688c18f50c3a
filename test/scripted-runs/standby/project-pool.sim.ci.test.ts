import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { copiedWith, deploy, member, poolOf, watchStarts } from "./projects.ts";

test.serial(
  "project pool: simultaneous and later services share it and fail over together, without another project",
  async (t) => {
    const scene = await VolumeScene.up();
    const starts = watchStarts(scene);
    const names = ["shop_cache", "shop_db", "shop_files"];
    await deploy(scene, member("shop_db"), member("shop_files"));
    await deploy(scene, member("shop_cache"), member("blog_db"));
    t.deepEqual(await copiedWith(scene, "shop_db"), names);
    t.deepEqual(starts.toSorted(), ["blog_db", ...names]);
    t.not(scene.hostOf("blog_db"), scene.hostOf("shop_db"));

    await scene.lose(scene.hostOf("shop_db"));

    t.is(new Set(names.map((name) => scene.hostOf(name))).size, 1);
    t.deepEqual(await copiedWith(scene, "shop_db"), names);
  },
);

test.serial(
  "project pool: existing volumes of one host enter it with one restart, and an opt-out restarts no other",
  async (t) => {
    const scene = await VolumeScene.up();
    const names = ["shop_db", "shop_files"];
    await deploy(scene, ...names.map((name) => member(name, {}, ["node.hostname==w1"])));
    for (const name of names) scene.volumesOn("w1").write(name, name);
    const starts = watchStarts(scene);
    await deploy(scene, ...names.map((name) => member(name)));
    await scene.cluster.sim.advance(25_000);
    t.deepEqual([starts.splice(0).sort(), await copiedWith(scene, "shop_db")], [names, names]);
    t.notRegex(await scene.explain("shop_db"), /paused/);

    await deploy(scene, member("shop_db", { [LABELS.history.key]: "off" }));
    await scene.cluster.sim.advance(30_000);

    t.deepEqual(
      [poolOf(scene, "shop_db"), (await scene.volume("shop_db"))?.standby],
      ["", undefined],
    );
    t.deepEqual(await copiedWith(scene, "shop_files"), ["shop_files"]);
    t.false(starts.includes("shop_files"));
    t.deepEqual(
      names.map((name) => scene.volumesOn("w1").get(name)?.data),
      names,
    );
  },
);
