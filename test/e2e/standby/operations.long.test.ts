import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import {
  countOf,
  counterOn,
  counterProject,
  counterTests,
  inCounter,
  untilCounting,
} from "./counter.ts";
import { PATIENCE } from "./scene.ts";

const sceneTest = await counterTests();

sceneTest(
  "moves and a drain lose no write, and the former home becomes the standby",
  "manual",
  async (t, scene, folder) => {
    const first = await scene.home("shop_data");
    const container = await counterOn(first);
    const second = await scene.untilCopied("shop_data");
    t.is(await counterOn(first), container, "new volumes start in their pool");
    t.deepEqual((await scene.volume("shop_more")).standby?.volumes, ["shop_data", "shop_more"]);
    t.log(await scene.skein("volume ls"));
    await folder.run("skein up");
    t.is(await counterOn(first), container);
    t.regex(
      (await scene.manager.skein("volume", "failover", "--yes", "shop_data")).stderr,
      /"skein volume move shop_\w+" switches/,
    );

    await inCounter(
      scene,
      "head -c 20000000 /dev/urandom > /more/big; cp --reflink=auto /more/big /more/clone || cp /more/big /more/clone",
    );
    for (const [from, to] of [
      [first, second],
      [second, first],
    ] as const) {
      await inCounter(scene, `echo ${from.name} > /more/last`);
      const output = await scene.skein("volume move shop_data");
      t.log(output);
      t.regex(output, new RegExp(`to ${to.name}\\. ${from.name} is now the standby`));
      t.is(await inCounter(scene, "cmp /more/big /more/clone; cat /more/last"), from.name);
      await untilCounting(scene);
      t.is(await scene.untilCopied("shop_data"), from);
      t.is((await scene.volume("shop_data")).copies.length, 1);
    }
    await scene.skein(`node update --availability drain ${first.name}`);
    await counterOn(second);
    await untilCounting(scene);
    await scene.untilPools(2);

    await scene.skein(`node update --availability active ${first.name}`);
    await folder.run("skein down");
    await folder.run("skein up");
    t.is(await inCounter(scene, "cmp /more/big /more/clone; cat /more/last"), second.name);
    const { stderr: advice } = await folder.attempt("skein down -v");
    await scene.untilPools(1);
    for (const [line] of advice.matchAll(/skein volume export .*/g)) await folder.runShell(line);
    await folder.run("skein up");
    t.is(await inCounter(scene, "cmp /more/big /more/clone; cat /more/last"), second.name);
    await folder.runShell("skein down -v; skein volume rm --leftovers --yes");
    await scene.untilPools(0);
  },
);

sceneTest(
  "turning it on and off keeps the data and its owners",
  undefined,
  async (t, scene, folder) => {
    const home = await scene.home("shop_data");
    const describe = "stat -c '%u %a' /more; stat -c '%u %a %h' /more/kept; cat /more/kept";
    await inCounter(
      scene,
      "echo kept > /more/kept; ln /more/kept /more/link; chown 7 /more /more/kept; chmod 750 /more",
    );
    const files = await inCounter(scene, describe);
    const before = await countOf(scene);
    const optionsOf = (): Promise<string> =>
      home.host.docker("volume", "inspect", "--format={{.Options.device}}", "shop_more");

    await folder.write("compose.yaml", counterProject("auto"));
    await folder.run("skein up");
    await scene.untilCopied("shop_more");
    t.regex(await optionsOf(), /skein-pools/);
    t.is(await inCounter(scene, describe), files);
    t.true((await countOf(scene)) > before);

    await scene.switchOff(home);
    await scene.switchOn(home);
    await untilCounting(scene);

    await folder.write("compose.yaml", counterProject("off"));
    await folder.run("skein up");
    await scene.untilVolume("shop_data", "has no standby", ({ standby }) => !standby);
    const current = await scene.home("shop_data");
    await until(
      "the home has no pool",
      async () => (await scene.poolsOn(current)).length === 0,
      PATIENCE,
    );
    await untilCounting(scene);
    t.is(await inCounter(scene, describe), files);
    t.is((await scene.volume("shop_data")).problem, "");
  },
);

sceneTest(
  "a manual failover keeps the old data, also when the hosts swap again",
  "manual",
  async (t, scene) => {
    const first = await scene.home("shop_data");
    const second = await scene.untilCopied("shop_data");
    for (const [from, to] of [
      [first, second],
      [second, first],
    ] as const) {
      const copied = await countOf(scene);
      t.is(await scene.untilCopied("shop_data"), to);
      await scene.cut(from);
      await from.host.docker(
        "exec",
        await counterOn(from),
        "sh",
        "-c",
        `echo late on ${from.name} > /more/late`,
      );
      await scene.switchOff(from);
      const { problem } = await scene.untilVolume("shop_data", "waits for its home", (each) =>
        each.problem.includes("down"),
      );
      t.regex(problem, /run "skein volume failover shop_data" to use the copy on/);
      t.regex(
        (await scene.manager.skein("volume", "failover", "shop_data")).stderr,
        /To confirm, add --yes/,
      );
      t.log(await scene.skein("volume failover --yes shop_data"));
      t.is(await scene.home("shop_more"), to);
      t.true((await countOf(scene)) >= copied);
      t.is(await inCounter(scene, "ls /more"), "log");
      await scene.switchOn(from);
      await scene.untilCopied("shop_data");
      t.is(
        await from.host.docker("run", "--rm", "-v", "shop_more:/more", IMAGE, "cat", "/more/late"),
        `late on ${from.name}`,
      );
    }
    const { stdout, stderr } = await scene.manager.skein("volume", "ls");
    t.log(stdout, stderr);
    t.regex(stderr, /writes since \S+ are only in its superseded copy/);
    const kept = stdout.match(/shop_\w+\.replaced-\w+/g) ?? [];
    const more = kept.find((name) => name.startsWith("shop_more"));
    t.is(
      await first.host.docker("run", "--rm", "-v", `${more}:/more`, IMAGE, "cat", "/more/late"),
      `late on ${first.name}`,
    );
    await scene.skein(`volume rm --yes ${kept.join(" ")}`);
    await scene.skein("volume rm --yes --superseded shop_data shop_more");
    await scene.untilPools(2);
    await untilCounting(scene);
  },
);

sceneTest(
  "a backup reads a snapshot, and the standby follows a restore",
  "manual",
  async (t, scene) => {
    const home = await scene.home("shop_data");
    await inCounter(scene, "echo saved > /more/state");
    await scene.skein(`backups enable ${join(scene.manager.host.directory, "backups")}`);
    t.log(await scene.skein("backups run"));
    const snapshots = (): Promise<string> =>
      home.host.exec(["sh", "-c", "ls /run/skein-pools/*/backups"]);
    await until(
      "the backup's snapshots are deleted",
      async () => (await snapshots()) === "",
      PATIENCE,
    );
    await inCounter(scene, "echo changed > /more/state");
    await scene.untilCopied("shop_more");

    t.log(await scene.skein("volume restore --yes shop_data shop_more"));
    t.is(await inCounter(scene, "cat /more/state"), "saved");
    // The restore waits for a new copy. The failover shows that it is not the one from before.
    t.is((await scene.volume("shop_more")).standby?.state, "current");
    await scene.switchOff(home);
    await scene.cluster.untilDown(home.name, scene.manager);
    await scene.skein("volume failover --yes shop_more");
    t.is(await inCounter(scene, "cat /more/state"), "saved");
    await untilCounting(scene);
  },
);
