import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { STAGING_PREFIX } from "../../../src/model/task/named-volumes.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { describeFiles, volumeDirectory, writeAwkwardFiles } from "../skein/volume-files.ts";

const rigTest = await rigTests();

/** `data` is a link, `logs` is inside it, and `key` is a file. */
const PATHS = { data: "my shop/data", logs: "my shop/data/logs", key: "my shop/-key.json" };
const FILES = `mkdir -p "my shop" disk/logs && ln -s ../disk "my shop/data" && cd "my shop"
echo rows > data/logs/1 && chown -R 70:70 data/ && chmod 710 data/ && echo key > ./-key.json && chmod 600 ./-key.json`;
const DESCRIBE = `cd "my shop" && stat -c '%N %a %u' data/ data/* ./-key.json && cat data/logs/* ./-key.json`;

rigTest(
  "restore: files return exactly, in place and from a moved location after a killed attempt",
  async (t) => {
    await useRestic();
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 1 });
    const [h1, h2] = [cluster.daemon(1), new Daemon(cluster.rig.host(2))];
    const root = h1.host.directory;
    const sh = (script: string): Promise<string> =>
      h2.host.exec(["sh", "-ec", script], { cwd: root });
    const describe = async ({ host }: Daemon) => [
      await sh(DESCRIBE),
      await describeFiles(host, "odd"),
    ];
    await sh(FILES);
    await deploy(h1);
    await writeAwkwardFiles(h1.host, "odd");
    const files = await describe(h1);
    await writeFile(
      join(root, "key"),
      `${await h1.must("backups", "enable", join(root, "store"))}\r\n`,
    );
    await h1.must("backups", "run");

    // A stopped container is no obstacle, and later files do not stay.
    await h1.host.docker("create", "--volume=odd:/odd", IMAGE, "true");
    await sh(
      `echo later | tee disk/logs/2 "my shop/-key.json" ${volumeDirectory(h1.host, "odd")}/later`,
    );
    t.regex((await h1.skein("volume", "restore", "-y", "logs")).stderr, /a part of data/);
    t.log(await h1.must("volume", "restore", "-y", "odd", "data", "key"));
    await cluster.untilRunning(h1, "db", 1);
    t.deepEqual(await describe(h1), files);
    t.is(
      await sh(
        'cat disk.replaced-*/logs/2 "my shop"/*.replaced-* data/volumes/odd.replaced-*/_data/later',
      ),
      "later\nlater\nlater",
    );

    await h1.host.crash();
    await sh('rm -r "my shop" disk; mv store moved; echo 0123456789abcdef > wrong');
    await h2.start();
    const restore = (from: string, key = "key", ...more: string[]) =>
      h2.skein(
        "restore",
        `--from=${join(root, from)}`,
        `--key-file=${join(root, key)}`,
        `--advertise-addr=${h2.host.address}`,
        ...more,
      );
    t.regex((await restore("store")).stderr, /there are no backups at/);
    t.regex((await restore("moved", "wrong")).stderr, /the key does not open/);
    t.regex((await restore("moved", "key", "--dry-run")).stdout, /Nothing was changed/);
    const moments = {
      images: () => existsSync(join(h2.stateDirectory, "state.json")),
      volumes: async () => (await sh('ls -A "my shop" || true')).includes(STAGING_PREFIX),
    };
    for (const [name, hasBegun] of Object.entries(moments)) {
      const killed = restore("moved");
      await until(`the ${name} are being restored`, hasBegun);
      await h2.kill();
      t.not((await killed).code, 0);
      await h2.start();
    }
    const last = await restore("moved");
    t.is(last.code, 0, last.stderr);
    await cluster.untilRunning(h2, "db", 1);
    t.deepEqual(await describe(h2), files);
    t.is(await sh('LC_ALL=C ls -A "my shop"'), "-key.json\ndata");

    // With only the state lost, the host keeps its own copies.
    await h2.must("backups", "enable", "--adopt");
    await h2.must("backups", "run");
    await h2.must("leave", "--force");
    const again = await restore("moved");
    t.is(again.code, 0, again.stderr);
    t.notRegex(again.stdout, /Restored \w+ on/);
    await cluster.untilRunning(h2, "db", 1);
  },
);

async function deploy(manager: Daemon): Promise<void> {
  const image = (await manager.must("image", "push", IMAGE)).split("\n").at(-1)!;
  const paths = Object.entries(PATHS).map(
    ([name, path]) => [name, join(manager.host.directory, path)] as const,
  );
  await manager.must(
    "node",
    "update",
    ...paths.map(([name, path]) => `--label-add=skein.path.${name}=${path}`),
    "h1",
  );
  await manager.must(
    ..."service create --name=db --stop-signal=SIGKILL --update-monitor=100ms --mount=src=odd,dst=/odd".split(
      " ",
    ),
    `--container-label=skein.directories=${JSON.stringify(Object.fromEntries(paths))}`,
    ...paths.map(([name, path]) => `--mount=type=bind,src=${path},dst=/${name}`),
    ...[image, "sleep", "1000"],
  );
}
