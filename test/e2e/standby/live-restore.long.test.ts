import { isOlder } from "../../../src/rpc/engine-api/version.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { countOf, counterOn, counterTests, untilCounting } from "./counter.ts";
import { PATIENCE, type StandbyScene } from "./scene.ts";

const sceneTest = await counterTests();

async function restartEngine({ host }: Daemon): Promise<void> {
  await host.stopEngine();
  await host.startEngine([], ["--live-restore"]);
}

async function withLiveRestore(scene: StandbyScene): Promise<void> {
  await Promise.all(scene.cluster.daemons.slice(1).map(restartEngine));
}

async function moveTo(scene: StandbyScene, { name }: Daemon): Promise<void> {
  await scene.untilCopied("shop_data");
  const before = await countOf(scene);
  await scene.skein(`volume move shop_data ${name}`);
  if ((await countOf(scene)) < before) throw new Error(`The move to ${name} has lost numbers`);
  await scene.untilCopied("shop_data");
}

sceneTest(
  "moves, failovers and removals work after the engine has restarted under the service",
  "manual",
  async (t, scene, folder) => {
    const other = await scene.untilCopied("shop_data");
    const home = await scene.home("shop_data");
    const namesOnHome = async (): Promise<string[]> =>
      (await home.host.docker("volume", "ls", "--quiet")).split("\n").filter(Boolean);
    // A second survivor takes the count to -2.
    await home.host.docker("run", "-d", "--name=reader", "-v", "shop_data:/data:ro", IMAGE);
    await restartEngine(home);
    await home.host.docker("rm", "--force", "reader");

    await moveTo(scene, other);
    t.deepEqual(await namesOnHome(), []);
    await moveTo(scene, home);

    await restartEngine(home);
    await scene.cut(home);
    await scene.cluster.untilReady(2);
    await scene.skein("volume failover --yes shop_data");
    await untilCounting(scene);
    await scene.heal(home);
    await moveTo(scene, home);
    const kept = (await namesOnHome()).find((name) => /^shop_data./.test(name));
    const reader = ["run", "--rm", "-v", `${kept}:/data:ro`, IMAGE, "head", "-n1", "/data/log"];
    t.is(await home.host.docker(...reader), "1");

    await restartEngine(home);
    await untilCounting(scene);
    await folder.run("skein down -v --yes");
    t.false((await namesOnHome()).includes("shop_data"));
    t.is(await home.host.docker("ps", "-aq", "--filter", "label=io.skein.prune-guard"), "");
    const images = await home.host.docker("images", "--format", "{{.Repository}} {{.Size}}");
    t.log(images);
    t.notRegex(images, /<none> 0B/);
  },
  withLiveRestore,
);

sceneTest(
  "a task waits while its engine would start it on an empty directory",
  "manual",
  async (t, scene) => {
    const home = await scene.home("shop_data");
    const { host } = home;
    const { ApiVersion: version } = await host.getJson<{ ApiVersion: string }>("/version");
    await untilCounting(scene);
    const writer = await counterOn(home);
    // Engines 24.0.3 to 24.0.5 do this at a restart.
    const path = await host.docker("volume", "inspect", "-f", "{{.Mountpoint}}", "shop_data");
    if (isOlder(version, "1.44")) await host.exec(["umount", path]);

    await scene.manager.must(
      ...["service", "create", "--detach", "--name", "reader", "--no-resolve-image"],
      ...["--mount", "src=shop_data,dst=/data,readonly", IMAGE],
      ...["sh", "-c", "head -n1 /data/log; sleep 600"],
    );
    if (isOlder(version, "1.44")) {
      const waits = async (): Promise<boolean> =>
        (await scene.skein("service ps --no-trunc reader")).includes(
          `docker stop ${writer.slice(0, 12)}`,
        );
      await until("the reader names the container to stop", waits, PATIENCE);
      await host.docker("stop", writer);
    }

    let log = "";
    const hasRead = async (): Promise<boolean> =>
      (log = await scene.skein("service logs --raw reader")) !== "";
    await until("the reader has read", hasRead, PATIENCE);
    t.is(log, "1");
  },
  withLiveRestore,
);
