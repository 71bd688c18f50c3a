import { stat } from "node:fs/promises";
import { ProjectFolder } from "../projects/project-folder.ts";
import { releasedClone } from "../release/builds.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { builtIn, type Daemon } from "../skein/daemon.ts";
import { counterOn, counterProject, counterTests, inCounter, untilCounting } from "./counter.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const [rigTest, sceneTest] = [await rigTests(), await counterTests()];
const GIB = 2 ** 30;

async function poolBytes(scene: StandbyScene, daemon: Daemon): Promise<number> {
  return (await stat((await scene.poolsOn(daemon))[0]!)).size;
}

sceneTest("large writes succeed, and the user can set a size", "manual", async (t, scene) => {
  const [standby, home] = [await scene.untilCopied("shop_data"), await scene.home("shop_data")];
  const container = await counterOn(home);
  t.true((await poolBytes(scene, standby)) < GIB);

  await inCounter(scene, "dd if=/dev/zero of=/more/bulk bs=1M count=3000; rm /more/bulk");

  let bytes = 0;
  const allocate = (size: number): Promise<string> =>
    inCounter(scene, `fallocate -l ${size} /more/large; rm /more/large`);
  // The pool may still be growing after that write, and then has room for its former size.
  await t.throwsAsync(async () => {
    for (let attempt = 0; attempt < 3; attempt++) {
      bytes = await poolBytes(scene, home);
      await allocate(bytes);
    }
  });
  await scene.untilVolume("shop_data", "names its pool", ({ standby: status }) =>
    /did not fit its pool .*\.img.*--pool-size/.test(status?.problem ?? ""),
  );
  await allocate(bytes);

  const size = (await poolBytes(scene, home)) + GIB;
  await scene.skein(`service update --detach --pool-size ${size} shop_db`);
  await until(
    "the pool has its size",
    async () => (await poolBytes(scene, home)) >= size,
    PATIENCE,
  );
  t.is(await counterOn(home), container);
  await untilCounting(scene);
});

rigTest(
  "standby: idle pools take no snapshot, and a drain leaves no superseded copy",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const scene = new StandbyScene(cluster, 1);
    const [names, standby, home] = [["one", "two", "three"], cluster.daemon(1), cluster.daemon(2)];
    const untilCopied = () => Promise.all(names.map((name) => scene.untilCopied(name)));
    const snapshots = () => home.host.exec(["sh", "-c", "ls /run/skein-pools/*/complete"]);
    await scene.explain(t, async () => {
      await scene.skein("node update --availability pause h1");
      for (const name of names) {
        const options = `--stop-signal SIGKILL --standby manual --mount src=${name},dst=/data`;
        const size = name === "one" ? "--pool-size 3g " : "";
        await scene.skein(
          `service create --update-monitor 1ms --name ${name} ${size}${options} ${IMAGE}`,
        );
      }
      await scene.skein("node update --availability active h1");
      await untilCopied();
      await untilCopied();
      const before = await snapshots();
      await untilCopied();
      t.is(await snapshots(), before);

      await scene.skein("node update --availability drain h2");

      for (const name of names) {
        const { copies } = await scene.untilVolume(
          name,
          "has swapped its nodes",
          (volume) => volume.standby?.hostname === home.name,
        );
        t.deepEqual(
          copies.map(({ hostname }) => hostname),
          [standby.name],
        );
      }
      const hasSize = async (): Promise<boolean> =>
        (await Promise.all((await scene.poolsOn(standby)).map((path) => stat(path)))).some(
          ({ size }) => size === 3 * GIB,
        );
      await until("the new home has the set size", hasSize, PATIENCE);
    });
  },
);

rigTest("standby: pools of fc10e2b0 keep copying through a rolling upgrade", async (t) => {
  const installation = builtIn(process.env["BASE"] ?? (await releasedClone("fc10e2b0")));
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3, installation });
  const scene = new StandbyScene(cluster, 1);
  const folder = await ProjectFolder.create(scene.manager, "shop");
  await folder.write("compose.yaml", counterProject("auto"));
  await scene.explain(t, async () => {
    await folder.run("skein up");
    const [standby, home] = [await scene.untilCopied("shop_data"), await scene.home("shop_data")];
    const state = () => Promise.all([counterOn(home), scene.poolsOn(home), scene.poolsOn(standby)]);
    const before = await state();

    for (const daemon of [standby, scene.manager, home]) {
      await daemon.kill("SIGTERM");
      daemon.installation = builtIn(".");
      await daemon.start();
      await cluster.untilReady(3);
      for (const round of [1, 2]) t.is(await scene.untilCopied("shop_data"), standby, `${round}`);
      t.deepEqual(await state(), before, daemon.name);
    }

    t.regex(await scene.skein("volume move shop_data"), /is now the standby/);
    await untilCounting(scene);
  });
});
