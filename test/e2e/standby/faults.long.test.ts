import { mkdtempSync } from "node:fs";
import { rename } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Breakpoints } from "../backups/breakpoints.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import {
  countOf,
  counterOn,
  counterProject,
  counterTests,
  inCounter,
  untilCounting,
} from "./counter.ts";
import { PATIENCE, type StandbyScene } from "./scene.ts";

const sceneTest = await counterTests();
const breakpoints = new Breakpoints(mkdtempSync(join(tmpdir(), "standby-")));
await breakpoints.install(["sync", "btrfs"]);

/** Gives the volumes of h2 and h3 an ext4 disk of 5 GiB. */
async function useSmallDisks({ cluster }: StandbyScene): Promise<void> {
  // Otherwise the engine binds `data` onto itself, which hides the disk.
  const script = `mount --bind data data; mount --make-shared data
    mkfs.ext4 -q -m 0 disk.img 5G; mount -o loop disk.img data/volumes; rmdir data/volumes/lost+found`;
  for (const { host } of cluster.daemons.slice(1)) {
    await host.stopEngine();
    await host.exec(["sh", "-ec", script], { cwd: host.directory });
    await host.startEngine();
  }
}

function onDisk({ host }: Daemon, script: string): Promise<string> {
  return host.exec(["sh", "-ec", script], { cwd: join(host.directory, "data/volumes") });
}

/** Fails on any disk but the small one, so that it cannot fill the machine's. */
const FILL = `df --output=source . | grep -q /dev/loop
  fallocate -l $(($(df -B1 --output=avail . | tail -n 1) - 20000000)) filler`;
/** Prints the reserved mebibytes of the pool's file, and its size. */
const POOL_SIZES =
  "du -m skein-pool-*.img | cut -f1; du -m --apparent-size skein-pool-*.img | cut -f1";

function untilProblem(scene: StandbyScene, pattern: RegExp): Promise<unknown> {
  return scene.untilVolume("shop_data", `reports ${pattern}`, ({ standby }) =>
    pattern.test(standby?.problem ?? "-"),
  );
}

sceneTest(
  "fstrim and full disks do not stop the service, and its pool grows ahead of need",
  "manual",
  async (t, scene) => {
    const home = await scene.home("shop_data");
    const standby = await scene.untilCopied("shop_data");
    const container = await counterOn(home);
    const sizesOn = async (daemon: Daemon) =>
      (await onDisk(daemon, POOL_SIZES)).split("\n").map(Number);
    await home.host.attempt(["sh", "-c", "fstrim /run/skein-pools/*"]);
    const [reserved = 0, size = Infinity] = await sizesOn(home);
    t.true(reserved >= size, "fstrim has released no block");

    // The standby's pool would otherwise grow ahead, and have room for all that follows.
    for (const daemon of [home, standby]) await onDisk(daemon, FILL);
    await inCounter(scene, "head -c 50000000 /dev/urandom > /more/file; sync /more/file");
    await scene.untilCopied("shop_data");
    await inCounter(scene, "fallocate -l 1100M /more/first");
    await untilProblem(scene, /runs out of space: its pool has .* left and cannot grow/);
    t.regex(await scene.skein("explain shop_db"), /runs out of space/);
    await inCounter(
      scene,
      "sync /more; set -- $(df -m /more | tail -n 1); dd if=/dev/zero of=/more/second bs=1M count=$(($4 - 330))",
    );
    const snapshots = (): Promise<string> =>
      home.host.exec(["sh", "-c", "ls /run/skein-pools/*/snapshots"]);
    await until(
      "the home has given up its snapshots",
      async () => (await snapshots()) === "",
      PATIENCE,
    );
    await untilCounting(scene);

    await onDisk(home, "rm filler");
    await untilProblem(scene, new RegExp(`behind: ${standby.name}: its disk has no room`));
    t.true((await sizesOn(home))[1]! > size);
    await onDisk(standby, "rm filler");
    await scene.untilCopied("shop_data");
    await untilProblem(scene, /^$/);
    t.is(await counterOn(home), container);

    const sum = await inCounter(scene, "md5sum /more/file");
    await scene.skein("volume move shop_data");
    t.is(await inCounter(scene, "md5sum /more/file"), sum);
    await untilCounting(scene);
  },
  useSmallDisks,
);

sceneTest(
  "a stream that is cut is never promoted, and a missing pool never starts empty",
  "manual",
  async (t, scene) => {
    const home = await scene.home("shop_data");
    const standby = await scene.untilCopied("shop_data");
    const copied = await countOf(scene);
    await scene.untilCopied("shop_data");
    const when = "[ -e /run/skein-pools/*/snapshots/*/shop_more/data/big ]";
    const stopped = breakpoints.reach({ pattern: `${standby.name},btrfs,-q,receive*`, when });
    await inCounter(scene, "head -c 300000000 /dev/urandom > /more/big");
    await stopped;
    await scene.switchOff(standby);
    await scene.switchOff(home);
    await scene.switchOn(standby);
    await scene.cluster.untilDown(home.name, scene.manager);

    await scene.skein("volume failover --yes shop_data");

    t.notRegex(await inCounter(scene, "ls /more"), /big/);
    t.true((await countOf(scene)) >= copied);
    const [pool = ""] = await scene.poolsOn(standby);
    await scene.switchOff(standby);
    await rename(pool, `${pool}.away`);
    await scene.switchOn(standby);
    const isExplained = async (): Promise<boolean> =>
      /cannot open volume shop_\w+, because \S+ is missing/.test(
        await scene.skein("service ps --no-trunc shop_db"),
      );
    await until("the task names the missing file", isExplained, PATIENCE);
    t.deepEqual(await standby.host.containerIds({ name: ["shop_db"] }), []);
    await rename(`${pool}.away`, pool);
    t.true((await countOf(scene)) >= copied);
    await untilCounting(scene);
  },
);

sceneTest(
  "a power cut while a volume moves into or out of its pool loses nothing",
  undefined,
  async (t, scene, folder) => {
    const home = await scene.home("shop_data");
    const steps = [
      ["manual", "sync,-f,/run/skein-pools/*/shop_data/data,"],
      ["manual", "sync,-f,*/volumes/shop_more/_data,"],
      ["off", "sync,-f,*/volumes/skein-incoming-*-0/_data,"],
      ["off", "sync,-f,*/volumes/shop_data/_data,"],
    ] as const;
    for (const [standby, call] of steps) {
      const before = await countOf(scene);
      await folder.write("compose.yaml", counterProject(standby));
      const reached = breakpoints.reach({
        pattern: `${home.name},${call}`,
        withinMs: PATIENCE.withinMs,
      });
      // It waits for the move into the pool, and ends with a warning once the home is down.
      await Promise.all([folder.run("skein up"), reached.then(() => scene.switchOff(home))]);
      await scene.switchOn(home);
      t.true((await countOf(scene)) >= before, call);
      t.is((await scene.volume("shop_data")).problem, "", call);
      if (standby !== "off" && call.includes("shop_more")) await scene.untilCopied("shop_more");
    }
    await scene.untilPools(0);
    await untilCounting(scene);
  },
);
