// Load: busy
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

const WRITER = "while :; do date >>/data/log; sleep 1; done";

rigTest(
  "joining volume: the rounds during its copy leave the standby with its files",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const scene = new StandbyScene(cluster, 1);
    const create = (key: string, flags: string): Promise<string> => {
      const labels = `--label ${STACK_LABEL}=shop --label ${LABELS.composeService.key}=${key}`;
      const line = `--name shop_${key} --init ${labels} ${flags} --mount src=shop_${key},dst=/data`;
      return scene.manager.must("service", "create", ...line.split(" "), IMAGE, "sh", "-c", WRITER);
    };
    const inFiles = (script: string): Promise<string> =>
      scene.manager.must("exec", "shop_files", "sh", "-ec", `cd /data; ${script}`);

    await scene.explain(t, async () => {
      await create("db", "--standby manual");
      const standby = await scene.untilCopied("shop_db");
      const onHome = `node.hostname==${(await scene.home("shop_db")).name}`;
      await create("files", `--constraint ${onHome}`);
      await inFiles("for i in $(seq 20); do head -c 10000000 /dev/urandom >large-$i; done");
      const sums = await inFiles("md5sum large-*");

      await scene.skein(`service update --standby manual --constraint-rm ${onHome} shop_files`);
      await scene.untilVolume(
        "shop_db",
        "has its neighbour",
        (volume) => volume.standby?.volumes.length === 2,
      );
      t.is(await scene.untilCopied("shop_files"), standby);
      await scene.untilPools(2);
      await scene.skein(`volume move shop_files ${standby.name}`);

      t.is(await scene.home("shop_db"), standby);
      t.is(await inFiles("md5sum large-*"), sums);
    });
  },
);
