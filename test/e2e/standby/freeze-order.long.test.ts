// kernel/standby-freeze.long.test.ts shows what this order does to a real guest agent.

import { parseMountInfo } from "../../../src/base/notation/mount-info.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import { counterTests } from "./counter.ts";
import { PATIENCE } from "./scene.ts";

const sceneTest = await counterTests();

sceneTest(
  "a pool stays last in the mount table after a volume with bind options starts",
  "manual",
  async (t, scene, folder) => {
    const daemons = [await scene.untilCopied("shop_data"), await scene.home("shop_data")];
    for (const { host } of daemons) {
      const device = `${host.directory}/media`;
      await host.exec(["mkdir", device]);
      await host.docker(
        ...`volume create -o type=none -o o=bind -o device=${device} media`.split(" "),
      );
      await host.docker("run", "-d", "--network=none", "-v", "media:/media", IMAGE);

      const isPoolLast = async (): Promise<boolean> => {
        const mounts = parseMountInfo(await host.exec(["cat", "/proc/self/mountinfo"]));
        const last = mounts.findLast(({ source }) => source.startsWith("/dev/"));
        return last?.point.startsWith("/run/skein-pools/") === true;
      };
      await until(`a pool is last on ${host.name}`, isPoolLast, PATIENCE);
    }

    await folder.runShell("skein down -v --yes; skein volume rm --leftovers --yes");
    await scene.untilPools(0);
    for (const { host } of daemons)
      t.notRegex(await host.exec(["cat", "/proc/self/mountinfo"]), /skein-pools/);
  },
);
