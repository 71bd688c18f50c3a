import type { Daemon } from "../skein/daemon.ts";
import { needPython } from "../skein/volume-files.ts";
import { countOf, counterTests, inCounter, untilCounting } from "./counter.ts";
import { COLD_FILE, rotScript } from "./rot.ts";

const sceneTest = await counterTests();

function onHost({ host }: Daemon, script: string): Promise<string> {
  return host.exec(["sh", "-ec", script], { cwd: host.directory });
}

sceneTest(
  "damage on either side is found, and repaired from the other",
  "manual",
  async (t, scene) => {
    await needPython();
    const sum = await inCounter(scene, `cd /data; ${COLD_FILE}; md5sum <cold`);
    const [home, standby] = [await scene.home("shop_data"), await scene.untilCopied("shop_data")];
    const untilProblem = (pattern: RegExp) =>
      scene.untilVolume("shop_data", `reports ${pattern}`, (volume) =>
        pattern.test(volume.standby?.problem ?? "-"),
      );

    await onHost(standby, rotScript("data/volumes/skein-pool-*.img"));
    const { stderr } = await scene.manager.skein("volume", "move", "shop_data");
    t.regex(stderr, /is damaged \(cannot read shop_data\/cold\)/);
    await untilProblem(/^$/);
    await scene.untilVolume("shop_data", "is checked", (volume) => !!volume.standby?.checkedMs);

    await onHost(home, rotScript("data/volumes/skein-pool-*.img"));
    const read =
      "cd /run/skein-pools/*/live/shop_data/data; dd if=cold iflag=nocache count=0; md5sum cold";
    await t.throwsAsync(onHost(home, read));
    await untilProblem(/cannot read shop_data\/cold.*"skein volume move shop_data"/);
    await scene.skein("volume move shop_data");
    t.is(await inCounter(scene, "md5sum </data/cold"), sum);
    await untilProblem(/^$/);
    await scene.untilPools(2);
  },
);

sceneTest(
  "rounds need no engine, and a pool that goes back in time waits",
  "manual",
  async (t, scene) => {
    const [home, standby] = [await scene.home("shop_data"), await scene.untilCopied("shop_data")];
    for (const daemon of [home, standby])
      t.regex(await onHost(daemon, "cat /run/skein-pools/*/copy.json"), /"clusterId":"\w+"/);
    await onHost(
      home,
      `pool=$(echo /run/skein-pools/*); mountpoint -q $pool; trap "fsfreeze -u $pool" EXIT; fsfreeze -f $pool
    cp --sparse=always data/volumes/skein-pool-*.img old.img`,
    );
    await untilCounting(scene);
    const count = await countOf(scene);

    await home.host.stopEngine();
    await scene.cluster.untilDown(home.name, scene.manager);
    await scene.untilCopied("shop_data");
    await home.kill();
    await home.start();
    await scene.untilCopied("shop_data");

    await scene.switchOff(home);
    await onHost(home, "mv old.img data/volumes/skein-pool-*.img");
    await scene.switchOn(home);
    await scene.untilVolume("shop_data", "is outdated", ({ problem }) =>
      problem.includes("is older than its standby"),
    );
    t.deepEqual(
      await home.host.containerIds({ label: ["com.docker.swarm.service.name=shop_db"] }),
      [],
    );
    await scene.skein("volume failover --yes shop_data");
    t.true((await countOf(scene)) >= count);
    t.regex(
      await onHost(home, "cat /run/skein-pools/*/copy.json"),
      /"supersededNames":\["shop_data"/,
    );
  },
);
