// Load: busy
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

/** Renames build a path of over 4,096 bytes, which `btrfs send` cannot name. */
const BURY = "mkdir t; for i in $(seq 21); do mkdir u; mv t u/$(printf %0200d 0); mv u t; done";
const DIG_UP = "for i in $(seq 21); do mv t/0* u; rmdir t; mv u t; done; rm -r t";

rigTest("fill: it repairs a standby that takes no difference, and precedes a move", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
  const scene = new StandbyScene(cluster, 1);
  const inside = (script: string): Promise<string> =>
    scene.manager.must("exec", "db", "sh", "-ec", `cd /data; ${script}`);
  const writer = "while :; do date >>/data/log; sleep 1; done";
  const flags = "--name db --init --standby auto --mount src=db,dst=/data".split(" ");

  await scene.explain(t, async () => {
    await scene.manager.must("service", "create", ...flags, IMAGE, "sh", "-c", writer);
    const standby = await scene.untilCopied("db");
    const before = await scene.poolsOn(standby);
    await inside(`head -c 100000000 /dev/urandom >large; ${BURY}`);
    await scene.untilCopied("db");
    await inside(DIG_UP);
    await scene.untilCopied("db");
    await scene.untilPools(2);
    t.notDeepEqual(await scene.poolsOn(standby), before);

    const sum = await inside("md5sum large");
    const home = await scene.home("db");
    const third = cluster.daemons.find((each) => each !== home && each !== standby)!;
    await scene.skein(`volume move db ${third.name}`);

    t.is(await inside("md5sum large"), sum);
    t.is(await scene.untilCopied("db"), home);
    await scene.untilPools(2);
  });
});
