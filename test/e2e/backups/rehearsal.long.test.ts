import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { volumeDirectory } from "../skein/volume-files.ts";

const rigTest = await rigTests();

rigTest(
  "restore --adopt: replaces the data of an earlier rehearsal on the same host",
  async (t) => {
    await useRestic();
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 1 });
    const [manager, spare] = [cluster.daemon(1), new Daemon(cluster.rig.host(2))];
    const [store, key] = ["store", "key"].map((name) =>
      join(dirname(manager.host.directory), name),
    ) as [string, string];
    const tableOf = ({ host }: Daemon): string => join(volumeDirectory(host, "rows"), "table");
    const backUp = async (text: string): Promise<void> => {
      await writeFile(tableOf(manager), text);
      await manager.must("backups", "run");
    };
    const restore = `restore --from ${store} --key-file ${key} --advertise-addr ${spare.host.address}`;
    const flags = "--mount src=rows,dst=/data --stop-signal SIGKILL";
    await manager.must(...`service create --name db ${flags} ${IMAGE}`.split(" "));
    await mkdir(store);
    await writeFile(key, await manager.must("backups", "enable", store, "--schedule=off"));
    await backUp("at the rehearsal");

    const refused = await manager.skein(...restore.split(" "));
    t.regex(refused.stderr, /run this command on another host/);
    t.notRegex(refused.stderr, /leave/);
    await spare.start();
    await spare.must(...restore.split(" "));
    await cluster.untilRunning(spare, "db", 1);
    await spare.must("leave", "--force");
    await backUp("later");
    await manager.host.crash();

    await spare.must(...restore.split(" "), "--adopt");

    await cluster.untilRunning(spare, "db", 1);
    t.is(await readFile(tableOf(spare), "utf8"), "later");
    await spare.kill();
  },
);
