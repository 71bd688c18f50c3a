import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { HostsScene } from "./scene.ts";
import { deployShop } from "./shop.ts";

const rigTest = await rigTests();

const REBOOT = "skein node reboot --all --yes";

rigTest(
  "node reboot: a single node with autolock reboots once, despite two interruptions",
  async (t) => {
    t.timeout(1_200_000);
    await using scene = await HostsScene.up({ count: 1, isPublic: true });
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

    await scene.sh(
      `skein service create --name cache --init --mount dst=/data --no-resolve-image ${IMAGE} sleep 86400`,
    );
    t.regex(
      (await scene.attempt(REBOOT)).stderr,
      /h1: cache would restart on empty[^]*changed nothing/,
    );
    t.regex(await scene.sh(`${REBOOT} --renew-anon-volumes --plan`), /start empty: cache/);
    await scene.sh("skein service rm cache");

    const once = await scene.booting(async () => {
      await scene.interrupt(REBOOT, "Stopping its tasks", "SIGKILL", 300);
      t.regex((await scene.attempt(`${REBOOT} --after false`)).stderr, /--after ended/);
      t.regex(await scene.sh(REBOOT), /h1: rebooted by an unfinished run/);
    });
    t.deepEqual(once, ["h1"]);

    t.is(await first.sh("xargs < /var/lib/docker/volumes/shop_data/_data/log"), "start stop start");
  },
);

rigTest("node reboot: waits for a running job, which then has run once", async (t) => {
  t.timeout(1_200_000);
  await using scene = await HostsScene.up({ count: 1 });
  const first = scene.systems[0]!;
  const files = "/var/lib/docker/volumes/dumps/_data";
  const job = "echo begin >> /d/log; until [ -e /d/go ]; do sleep 0.1; done; echo end >> /d/log";
  await scene.sh(`skein node add root@h1
    skein service create --detach --name dump --mode replicated-job --init --mount src=dumps,dst=/d --no-resolve-image ${IMAGE} sh -c '${job}'`);
  await until("the job has begun", async () => (await first.attempt(`ls ${files}/log`)).code === 0);

  t.regex(await scene.sh(`${REBOOT} --plan`), /h1: reboot; first waits for job dump/);
  const impatient = await scene.attempt(`${REBOOT} --timeout 2s`);
  t.regex(impatient.stderr, /dump still running[^]*--force/);
  const isWaiting = async (): Promise<boolean> =>
    (await scene.attempt("grep 'dump still running' output")).code === 0;
  const booted = await scene.booting(() =>
    Promise.all([
      scene.sh(`${REBOOT} > output`),
      until("the reboot waits", isWaiting).then(() => first.sh(`touch ${files}/go`)),
    ]),
  );

  t.deepEqual(booted, ["h1"]);
  t.is(await first.sh(`xargs < ${files}/log`), "begin end");
  t.regex(await scene.sh("skein service ps --format '{{.CurrentState}}' dump"), /^Complete .*$/);
});
