// Load: busy
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Database } from "../postgres/database.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { importPostgres } from "../rig/postgres-image.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { describeFiles, volumeDirectory, writeAwkwardFiles } from "../skein/volume-files.ts";

const rigTest = await rigTests();

const QUICK = ["--restart-delay", "100ms", "--update-monitor", "100ms"];

async function errorOf(daemon: Daemon, ...args: readonly string[]): Promise<string> {
  const { code, stderr } = await daemon.skein(...args);
  return code === 0 ? "no error" : stderr;
}

function untilPrinted(daemon: Daemon, command: string, pattern: RegExp): Promise<unknown> {
  return until(`skein ${command} prints ${pattern.source}`, async () =>
    pattern.test((await daemon.skein(...command.split(" "))).stdout),
  );
}

/** Creates the volume `data` on `home`, and a service that mounts it. */
async function createService(manager: Daemon, home: Daemon): Promise<void> {
  await home.host.docker("volume", "create", "--label", "team=shop", "data");
  await untilPrinted(manager, "volume ls -q", /data/);
  const flags = ["--name", "db", "--mount", "src=data,dst=/data", "--stop-signal", "SIGKILL"];
  await manager.must("service", "create", ...QUICK, ...flags, IMAGE, "sleep", "1000");
}

rigTest(
  "volume move: files and metadata survive two engines, an export and an import",
  async (t) => {
    const hosts = [{}, { engine: "newer" }] as const;
    await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 2 });
    const [h1, h2] = [cluster.daemon(1), cluster.daemon(2)];
    await createService(h1, h1);
    await writeAwkwardFiles(h1.host, "data");
    const files = await describeFiles(h1.host, "data");
    t.regex(await h1.must("volume", "ls"), /data +h1 +\d\.\d+MiB +db/);

    const plan = await h1.skein("volume", "move", "--plan", "data", "h2");
    t.regex(plan.stdout, /Home: h1 -> h2.*db.1 +replace +h1 -> h2/s);
    t.regex(
      await h1.must("volume", "move", "data", "h2"),
      /while the services run\n(.*\n)*Stopping db\nCopying the changes\n(.*\n)*Moved data to h2/,
    );
    t.deepEqual(await describeFiles(h2.host, "data"), files);
    t.is((await cluster.containersOn(h2, "db")).length, 1);
    t.is(await h2.host.docker("volume", "inspect", "-f", "{{.Labels.team}}", "data"), "shop");

    await h1.must("volume", "move", "--replace", "data", "h1");
    t.deepEqual(await describeFiles(h1.host, "data"), files);
    await h1.must("volume", "rm", "--yes", "--superseded", "data");
    t.is(await h2.host.docker("volume", "ls", "-q"), "");

    const archive = join(h1.host.directory, "data.tar");
    t.regex(
      await errorOf(h1, "volume", "export", "-o", archive, "data"),
      /in use by db: add --stop/,
    );
    t.false(existsSync(archive));
    await h1.must("volume", "export", "--stop", "-o", archive, "data");
    await cluster.untilRunning(h1, "db", 1);
    t.is(
      await h1.must("volume", "import", "-i", archive, "--node", "h2", "copy"),
      "Imported copy on h2.",
    );
    t.deepEqual(await describeFiles(h2.host, "copy"), files);

    const bytes = await readFile(archive);
    const importOf = async (content: Uint8Array, name = "bad"): Promise<string> => {
      await writeFile(`${archive}.bad`, content);
      return errorOf(h1, "volume", "import", "-i", `${archive}.bad`, "--node", "h2", name);
    };
    t.regex(await importOf(bytes, "copy"), /volume copy exists on h2/);
    t.regex(await importOf(bytes, "../x"), /no volume stands for the directory \.\.\/x/);
    t.regex(await importOf(bytes, "x y"), /name: use 2 to 255 letters/);
    t.regex(await importOf(bytes.subarray(0, 1_000_000)), /h2: tar: Unexpected EOF/);
    t.regex(await importOf(bytes.subarray(0, 1536)), /h2: the archive is truncated/);
    t.regex(await importOf(new Uint8Array(1 << 20)), /h2: the archive contains only zeros/);
    const zeroed = Buffer.concat([
      bytes.subarray(0, 1536),
      Buffer.alloc(1024),
      bytes.subarray(2560),
    ]);
    t.regex(await importOf(zeroed), /h2: the archive is damaged: .* at byte 1536/);
    t.regex(await importOf(gzipSync(bytes)), /h2: the archive is compressed/);
    t.regex(await importOf(new Uint8Array()), /h2: /);
    await until(
      "h2 has no leftovers",
      async () => (await h2.host.docker("volume", "ls", "-q")) === "copy",
    );

    await h1.must("service", "rm", "db");
    await h1.must("volume", "rm", "--yes", "data", "copy");
    t.is(await h1.must("volume", "ls", "-q"), "");
  },
);

rigTest(
  "volume move: Postgres follows a drain, and a restore does not revive its old copy",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
    await importPostgres(cluster.rig.hosts);
    await using database = new Database(cluster, worker.host, false, 5430);
    const { name } = database;
    await database.create(...QUICK, "--stop-signal", "SIGINT");
    const [key, backup] = [
      join(manager.host.directory, "key"),
      join(manager.host.directory, "backup"),
    ];
    await writeFile(key, "correct horse battery");
    await manager.must("backup", "--key-file", key, backup);

    await manager.must(
      "node",
      "update",
      "--availability",
      "drain",
      "--move-volumes",
      "--wait",
      "h2",
    );
    t.is((await database.untilServing()).name, "h1");

    await manager.host.crash();
    await manager.host.startEngine();
    await manager.wipe();
    await manager.start();
    const address = ["--advertise-addr", manager.host.address];
    await manager.must("restore", "--adopt", ...address, "--key-file", key, backup);
    await untilPrinted(
      manager,
      `explain ${name}`,
      /on h2 was superseded .* "skein volume choose free-h2 \w+"/,
    );
    await manager.must(
      "volume",
      "choose",
      "--yes",
      name,
      await manager.must("info", "--format", "{{.Swarm.NodeID}}"),
    );

    t.is((await database.untilServing()).name, "h1");
    t.deepEqual(await database.rowsNotServed(), []);
    t.is(database.starts().filter((start) => start.startsWith("h2")).length, 1);
  },
);

rigTest(
  "volume move: a killed command, daemon or leader and a full disk lose nothing",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
    const [leader, source, target] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
    await createService(leader, source);
    const cwd = volumeDirectory(source.host, "data");
    await source.host.exec(["sh", "-c", "head -c 40M /dev/urandom > file"], { cwd });
    const files = await describeFiles(source.host, "data");
    const volumesOfTarget = (): Promise<string> => target.host.docker("volume", "ls", "-q");
    const expectOldHome = async (step: string): Promise<void> => {
      await until(
        `db runs on h2 after ${step}`,
        async () => (await cluster.containersOn(source, "db")).length === 1,
      );
      await until(
        `h3 has no leftovers after ${step}`,
        async () => (await volumesOfTarget()) === "",
      );
      await cluster.untilReady(3);
      t.deepEqual(await describeFiles(source.host, "data"), files, step);
    };
    // Slow enough that every fault arrives during the copy.
    const limit = "tc qdisc add dev eth0 root tbf rate 4mbit burst 32k latency 50ms";
    await source.host.exec(limit.split(" "));

    for (const victim of [undefined, source, target, leader]) {
      const env = { SKEIN_HOST: `unix://${leader.socket}` };
      const command = await leader.host.spawn(
        [...leader.installation.skein, "volume", "move", "data", "h3"],
        { env },
      );
      await until("the copy has begun", async () => (await volumesOfTarget()) !== "");
      if (victim) await victim.kill();
      else command.kill("SIGKILL");
      await until(
        "the command has ended",
        async () => command.exitCode === 1 || command.signalCode !== null,
      );
      await victim?.start();
      await expectOldHome(`killing ${victim?.name ?? "the command"}`);
    }

    await source.host.exec("tc qdisc del dev eth0 root".split(" "));
    const volumes = join(target.host.directory, "data/volumes");
    await target.host.exec(["mount", "-t", "tmpfs", "-o", "size=270M", "small", volumes]);
    t.regex(
      await errorOf(leader, "volume", "move", "data", "h3"),
      /h3 has no room for volume data \(40(\.\d+)? MiB\)/,
    );
    const archive = join(leader.host.directory, "data.tar");
    await leader.must("volume", "export", "--live", "-o", archive, "data");
    t.regex(
      await errorOf(leader, "volume", "import", "-i", archive, "--node", "h3", "copy"),
      /h3: its disk is full/,
    );
    await expectOldHome("a full disk");
  },
);
