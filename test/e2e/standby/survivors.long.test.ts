import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until, type Outcome } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { countOf, counterProject, inCounter } from "./counter.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

const OWN_DISK = `mount --bind data data; mount --make-shared data; mkdir data/volumes
  mkfs.ext4 -q -m 0 disk.img 4G; mount -o loop,noinit_itable disk.img data/volumes; rmdir data/volumes/lost+found`;
const FILL_DISK =
  "fallocate -l $(($(df --output=avail -B1 data/volumes | tail -n 1) - 100000000)) data/volumes/filler";
const PROJECT = counterProject("manual", "node.platform.os==linux");

function sh({ host }: Daemon, script: string): Promise<string> {
  return host.exec(["sh", "-ec", script], { cwd: host.directory });
}

/** Two hosts with small disks. The only manager is the counter's home. */
async function deploy(cluster: Cluster): Promise<StandbyScene> {
  const [h1, h2] = cluster.daemons as [Daemon, Daemon];
  for (const daemon of cluster.daemons) {
    await sh(daemon, OWN_DISK);
    await daemon.host.startEngine();
    await daemon.start();
  }
  await (await initWithProject(h1)).run("skein up");
  await cluster.join(h2, "worker");
  return new StandbyScene(cluster);
}

async function initWithProject(daemon: Daemon): Promise<ProjectFolder> {
  await daemon.must("init", "--advertise-addr", daemon.host.address);
  const folder = await ProjectFolder.create(daemon, "shop");
  await folder.write("compose.yaml", PROJECT);
  return folder;
}

/** Runs the package's script, with all its paths in the host's directory. */
async function prerm({ host, stateDirectory }: Daemon, action: string): Promise<Outcome> {
  const options = `SKEIND_OPTIONS=--state-dir ${stateDirectory} --docker-socket ${host.socketPath}`;
  await writeFile(join(host.directory, "defaults"), options);
  const script = (await readFile("deploy/debian/prerm", "utf8"))
    .replaceAll(/ \/(?=etc|run|usr)/g, " ./")
    .replaceAll("./etc/default/skeind", "defaults")
    .replaceAll("./usr/bin/skeind", `${process.execPath} ${process.cwd()}/build/bin/skeind.js`);
  return host.attempt(["sh", "-c", script, "prerm", action], {
    cwd: host.directory,
    timeoutMs: PATIENCE.withinMs,
  });
}

/** Returns the counter's last number, as plain Docker reads it after a reboot. */
async function countAfterReboot(daemon: Daemon, atBoot = ":"): Promise<number> {
  await daemon.kill();
  await daemon.host.crash();
  await daemon.host.startEngine();
  await sh(daemon, atBoot);
  const run = "run --rm --network none -v shop_data:/data -v shop_more:/more".split(" ");
  return Number(
    await daemon.host.docker(...run, IMAGE, "sh", "-ec", "test -s /more/log; tail -n 1 /data/log"),
  );
}

rigTest(
  "standby: data outlives the only manager, a leave without room, and the package",
  async (t) => {
    const rig = await Rig.up({ hosts: [{ engine: "none" }, { engine: "none" }] });
    await using cluster = new Cluster(
      rig,
      rig.hosts.map((host) => new Daemon(host)),
    );
    const [h1, h2] = cluster.daemons as [Daemon, Daemon];
    const scene = await deploy(cluster);
    await inCounter(scene, "echo first >/data/mark; head -c 30000000 /dev/urandom >/data/large");
    const count = await countOf(scene);
    await scene.untilCopied("shop_data");
    await scene.cut(h1);

    t.regex((await h2.skein("leave")).stderr, /keeps a copy of shop_data(,| and) shop_more from 2/);
    await sh(h2, "rm -f /run/skein-pools/*/copy.json; umount -R /run/skein-pools/*"); // As release 0.4 leaves it.
    t.regex(await h2.must("volume", "copies", "ls"), /shop_data, shop_more +standby +2/);
    await h2.must(
      "volume",
      "copies",
      "export",
      "-o",
      join(h2.host.directory, "data.tar"),
      "shop_data",
    );
    t.is(await sh(h2, "tar -xOf data.tar ./mark"), "first");
    const folder = await initWithProject(h2);
    await scene.untilVolume("shop_data", "is reported", ({ survivors }) => survivors.length > 0);
    await t.throwsAsync(folder.run("skein up"), { message: /"skein volume failover shop_data"/ });
    await h2.must("volume", "failover", "--yes", "shop_data");
    await folder.run("skein up");
    t.is(await inCounter(scene, "cat /data/mark"), "first");
    const id = (await h2.must("volume", "copies", "ls", "-q")).trim();
    t.regex(
      (await h2.skein("volume", "copies", "rm", "-y", id)).stderr,
      /remove that volume first/,
    );

    t.regex((await prerm(h2, "remove")).stderr, /a task uses volume shop_data/);
    await folder.run("skein down");
    await h2.kill("SIGTERM");
    t.like(await prerm(h2, "upgrade"), { code: 0, stdout: "" });
    t.like(await prerm(h2, "remove"), { code: 0, stderr: "" });
    t.like(await prerm(h2, "remove"), { code: 0, stdout: "" });
    t.true((await countAfterReboot(h2)) >= count);

    await sh(h1, FILL_DISK);
    const { stderr: warning } = await h1.skein("leave", "--force");
    t.regex(warning, /has no room for .*skein volume copies release/s);
    t.is((await prerm(h1, "remove")).code, 1);
    await writeFile(
      join(h1.host.directory, "fstab"),
      `${/^ +(.* btrfs .*)$/m.exec(warning)?.[1]}\n`,
    );
    t.true((await countAfterReboot(h1, "mount --all --fstab fstab")) >= count);
    await sh(h1, "rm data/volumes/filler");
    await h1.start();
    const interrupted = h1.skein("volume", "copies", "release");
    await sh(h1, "until ls data/volumes | grep -q incoming; do sleep 0.01; done");
    await h1.kill();
    t.not((await interrupted).code, 0);
    await h1.start();
    await h1.must("volume", "copies", "release");
    await until(
      "the pool is gone",
      async () => !(await sh(h1, "ls data/volumes")).includes("skein-"),
    );
    t.true((await countAfterReboot(h1)) >= count);
  },
);
