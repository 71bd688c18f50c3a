import { mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commandOf, resticOf } from "../../backups/restic-process.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const COMPOSE = `services:
  db:
    image: ${IMAGE}
    command: sh -c "echo rows > /data/rows; exec sleep 9999"
    restart: always
    pull_policy: never
    stop_signal: SIGKILL
    volumes: ["data:/data"]
    deploy: { placement: { constraints: [node.role==worker] }, update_config: { monitor: 100ms } }
volumes: { data: {} }`;

rigTest(
  "backups: a killed restic, home or leader leaves nothing paused, and earlier backups intact",
  async (t) => {
    const restic = await useRestic();
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const [leader, home] = [cluster.daemon(1), cluster.daemon(2)];
    const path = (name: string): string => join(leader.host.directory, name);
    const failure = async (): Promise<string> => {
      const { code, stderr } = await leader.skein("backups", "run");
      t.is(code, 1);
      t.log(stderr);
      return stderr;
    };
    writeFileSync(path("compose.yaml"), COMPOSE);
    await leader.must("up", "-p", "shop", "-f", path("compose.yaml"));
    writeFileSync(
      path("key"),
      await leader.must("backups", "enable", path("store"), "--schedule", "off"),
    );
    await leader.must("backups", "run");
    const first = await leader.must("backups", "ls", "-q", "shop_data");
    const running = () => home.host.docker("ps", "-q", "--filter", "status=running");
    const container = await running();

    for (const [victim, message] of [
      [undefined, /shop_data: failed: h2: restic was killed/],
      [home, /shop_data: failed: h2 lost its connection/],
      [leader, /daemon/],
    ] as const) {
      await home.host.docker(
        "exec",
        container,
        "dd",
        "if=/dev/urandom",
        "of=/data/new",
        "bs=1M",
        "count=100",
      );
      const failed = failure();
      await until(
        "the home uploads",
        () =>
          resticOf(home.pid) !== undefined &&
          readdirSync(path("store/volumes/shop_data/locks")).length > (victim ? 1 : 0),
      );
      const pid = resticOf(home.pid)!;
      if (victim) await victim.kill();
      else process.kill(pid, "SIGKILL");
      t.regex(await failed, message);
      await until("restic has ended", () => commandOf(pid) === "");
      t.is(await running(), container);
      await victim?.start();
      await until(
        "the copy is deleted",
        async () => (await home.host.docker("volume", "ls", "-q")) === "shop_data",
      );
      await until("the home takes orders", async () =>
        (await leader.skein("volume", "ls")).stdout.includes("MiB"),
      );
    }
    renameSync(path("store"), path("unmounted"));
    mkdirSync(path("store"));
    t.regex(await failure(), /there are no backups at .*: mount the same directory/);
    renameSync(path("unmounted"), path("store"));

    await leader.must("backups", "run");
    await leader.must("backups", "verify");
    t.notRegex((await leader.skein("backups", "ls")).stderr, /WARNING/);
    const stock = [restic, "--no-cache", "-r", path("store/volumes/shop_data"), "-p", path("key")];
    t.is(await leader.host.exec([...stock, "dump", first, "/_data/rows"]), "rows");
  },
);
