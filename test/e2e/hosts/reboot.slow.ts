import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES, deployShop, rebootUnderLoad } from "./shop.ts";

const rigTest = await rigTests();

const REBOOT = "skein node reboot --all --yes";

rigTest(
  "node reboot: one locked node continues after interruptions, and three encrypted ones fail no request",
  async (t) => {
    t.timeout(1_200_000);
    await using scene = await HostsScene.up({ count: 3, isPublic: true });
    const first = scene.systems[0]!;
    await scene.sh(
      "skein node add --default-addr-pool 10.9.0.0/16 root@h1; skein swarm update --autolock --patience 1s",
    );
    t.regex(await scene.sh("skein network inspect ingress"), /10\.9\.0\.0\/24/);
    await deployShop(scene);
    t.regex((await first.attempt(REBOOT)).stderr, /h1: its reboot would end this command/);
    const unconfirmed = await scene.attempt("skein node reboot h1");
    t.regex(
      unconfirmed.stdout,
      /down meanwhile: shop_admin, shop_db, shop_web; the cluster loses its quorum/,
    );
    t.regex(unconfirmed.stderr, /add --yes/);

    const once = await scene.booting(async () => {
      await scene.interrupt(REBOOT, "Stopping its tasks", "SIGKILL", 300);
      t.regex((await scene.attempt(`${REBOOT} --after false`)).stderr, /--after ended/);
      t.regex(await scene.sh(REBOOT), /h1: rebooted by an unfinished run/);
    });
    t.deepEqual(once, ["h1"]);

    await scene.sh("skein node add root@h2; skein node add root@h3");
    t.notRegex(await rebootUnderLoad(t, scene, 5000), /quorum|WARNING/);
    t.is(
      await first.sh("xargs < /var/lib/docker/volumes/shop_data/_data/log"),
      "start stop start stop start",
    );

    const third = scene.systems[2]!;
    await scene.sh("skein node update --availability pause h3");
    const lost = await scene.attempt("skein node reboot --yes --timeout 20s h3");
    t.log(lost.stdout, lost.stderr);
    t.regex(lost.stderr, /h3 stays held[^]*Stopped at host h3/);
    t.regex(
      (await scene.attempt("skein node reboot --yes h2")).stderr,
      /h3: its reboot is unfinished/,
    );
    await scene.booting(() => until("h3 boots", () => !third.isOff));
    t.log(await scene.sh("skein node reboot h3"));
    t.is(await scene.sh(LIST_NODES), "h1 Ready Active\nh2 Ready Active\nh3 Ready Pause");
  },
);
