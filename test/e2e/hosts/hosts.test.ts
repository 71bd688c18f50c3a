// Load: busy
import { HostsScene } from "./scene.ts";
import { LIST_NODES, deployShop, rebootUnderLoad } from "./shop.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();

rigTest(
  "hosts: two are added and rebooted without a failed request, although one ran every task",
  async (t) => {
    t.timeout(600_000);
    await using scene = await HostsScene.up({ count: 2 });
    const refused = await scene.attempt("skein node add root@h1 nobody@h2 root@h2:23");
    t.regex(
      refused.stderr,
      /nobody@h2: [^]*root@h2:23: .*refused\n.*the port[^]*Nothing was changed/,
    );

    t.log(await scene.sh("skein node add root@h1"));
    await deployShop(scene);
    const added = await scene.sh("skein node add --detach root@h1 root@h2");
    t.log(added);
    t.regex(added, /h1 .*: already a node[^]*2 nodes and 1 manager/);

    const output = await rebootUnderLoad(t, scene);

    t.regex(output, /h1: reboot; down meanwhile: shop_db; the cluster loses its quorum/);
    t.is(await scene.sh(LIST_NODES), "h1 Ready Active\nh2 Ready Active");
    const connect = "export DOCKER_CONFIG=$PWD/second-laptop; skein connect";
    t.regex((await scene.attempt(`${connect} root@h2`)).stderr, /root@h2 is no manager/);
    t.regex(await scene.sh(`${connect} root@h1; ${LIST_NODES}`), /^Selected .*\nh1 Ready/);
    t.is(
      await scene.systems[0]!.sh("xargs < /var/lib/docker/volumes/shop_data/_data/log"),
      "start stop start",
    );
    t.notRegex(await scene.sh("skein node inspect h1 h2"), /skein\.(hold|reboot)/);
  },
);
