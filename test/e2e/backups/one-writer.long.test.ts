import { mkdir, readFile, readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { startCopy } from "../skein/disk-copy.ts";

const rigTest = await rigTests();

const skein = (daemon: Daemon, line: string): Promise<string> => daemon.must(...line.split(" "));

function untilPrinted(daemon: Daemon, line: string, pattern: RegExp): Promise<unknown> {
  return until(
    `${line} prints ${pattern} on ${daemon.name}`,
    async () => pattern.test((await daemon.skein(...line.split(" "))).stdout),
    { withinMs: 90_000, everyMs: 1000 },
  );
}

rigTest(
  "behind a firewall, neither a copied manager nor a replaced one writes backups or DNS",
  async (t) => {
    await useRestic();
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 1 });
    const { rig } = cluster;
    const [original, spare] = [cluster.daemon(1), new Daemon(rig.host(3))];
    const [store, key, zone] = ["store", "key", "zone"].map((name) =>
      join(dirname(original.host.directory), name),
    ) as [string, string, string];
    for (const folder of [store, zone]) await mkdir(folder);
    const dnsLog = (): Promise<string> => readFile(join(zone, "log"), "utf8");
    const writes = async (): Promise<readonly unknown[]> => [
      await dnsLog(),
      await readdir(join(store, "cluster/snapshots")),
    ];
    const untilDnsHas = async (daemon: Daemon, address = daemon.host.address): Promise<void> => {
      await untilPrinted(daemon, "entry -q", new RegExp(`^${address}\\n$`));
      await untilPrinted(daemon, "entry", /dns has applied/);
      await until(`DNS has ${address}`, async () => (await dnsLog()).endsWith(`${address}\n`));
    };
    await original.host.docker("tag", IMAGE, "dns");
    const image = (await skein(original, "image push dns")).trim();
    const job = `--name dns --mode replicated-job --run-on entry --mount type=bind,src=${zone},dst=/zone ${image}`;
    await original.must(
      ...`service create --detach ${job} sh -c`.split(" "),
      "echo $SKEIN_ENTRY >> /zone/log",
    );
    await untilDnsHas(original);
    await writeFile(key, await skein(original, `backup enable ${store} --schedule off`));
    await skein(original, "backup run");
    await rig.network.partition([["h1"], ["h2"], ["h3"]]);
    let before = await writes();

    const copy = await startCopy(original, rig.host(2));

    await untilPrinted(copy, "top --no-stream", /Backups and entry jobs are paused/);
    t.regex((await copy.skein("backup", "run")).stderr, /started on another machine/);
    t.deepEqual(await writes(), before);
    await copy.kill();
    await original.kill();
    await spare.start();
    await skein(
      spare,
      `restore --adopt --from ${store} --key-file ${key} --advertise-addr ${spare.host.address}`,
    );
    await untilDnsHas(spare);
    before = await writes();

    await original.start();
    await skein(original, "node update --label-add skein.entry=203.0.113.1 h1");

    await untilPrinted(original, "top --no-stream", /Another cluster has adopted/);
    t.regex((await original.skein("backup", "run")).stderr, /backups are paused/);
    t.deepEqual(await writes(), before);
    await skein(spare, "backup run");
    await skein(spare, "backup verify");

    await skein(original, "backup enable --adopt");

    await untilDnsHas(original, "203.0.113.1");
    t.regex((await spare.skein("backup", "run")).stderr, /another cluster has adopted/);
    await spare.kill();
  },
);
