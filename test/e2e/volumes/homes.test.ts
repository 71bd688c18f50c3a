import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Database } from "../postgres/database.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { importPostgres } from "../rig/postgres-image.ts";
import { until, attempt } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const QUICK = ["--patience", "0s", "--restart-delay", "100ms", "--stop-signal", "SIGINT"];

function untilPrinted(manager: Daemon, command: string, pattern: RegExp): Promise<unknown> {
  return until(`skein ${command} prints ${pattern.source}`, async () => {
    const { stdout, stderr } = await manager.skein(...command.split(" "));
    return pattern.test(stdout + stderr);
  });
}

rigTest("volume homes: an unconstrained Postgres only ever starts on its data", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  await importPostgres(cluster.rig.hosts);
  await using database = new Database(cluster, worker.host, false, 5430);
  const { name } = database;
  await database.create(...QUICK);
  const expectAtHome = async (step: string): Promise<void> => {
    t.is((await database.untilServing()).name, "h2", step);
    t.deepEqual(await database.lostRows(), [], step);
  };

  await worker.host.crash();
  await untilPrinted(
    manager,
    `service ps ${name}`,
    /Pending: volume free-h2 is on h2, which is down/,
  );
  await worker.host.startEngine();
  await worker.start();
  await expectAtHome("after a power cut");

  const drain = await manager.skein("node", "update", "--availability", "drain", "--wait", "h2");
  t.deepEqual(drain.stderr.trim().split("\n"), [
    `WARNING: ${name} will wait for h2, the home of volume ${name}`,
    "To take them along, repeat the command with --move-volumes.",
  ]);
  await untilPrinted(manager, `explain ${name}`, /is on h2, which is drained/);
  await worker.host.docker("system", "prune", "--force", "--volumes");
  await manager.must("node", "update", "--availability", "active", "h2");
  await expectAtHome("after a drain");

  await manager.must("service", "scale", `${name}=0`);
  await worker.host.docker("system", "prune", "--force", "--volumes");
  await manager.must("service", "scale", "--detach", `${name}=1`);
  await expectAtHome("after a prune of a stopped service");

  await manager.must("service", "update", "--force", "--update-monitor", "100ms", name);
  await expectAtHome("after an update");

  // The backup is restored on the same host, which is the only other node.
  const [key, file] = ["key", "backup"].map((each) => join(manager.host.directory, each)) as [
    string,
    string,
  ];
  await writeFile(key, "correct horse battery");
  await manager.must("backup", "--key-file", key, file);
  await manager.kill();
  await manager.wipe();
  await manager.start();
  await manager.must(
    "restore",
    "--adopt",
    "--advertise-addr",
    manager.host.address,
    "--key-file",
    key,
    file,
  );
  await manager.must("node", "update", "--availability", "drain", "--wait", "h2");
  await untilPrinted(manager, `explain ${name}`, /is on h2, which is drained/);
  await manager.must("node", "update", "--availability", "active", "h2");
  await expectAtHome("after a restore");

  t.deepEqual(
    database.starts().filter((start) => !/^h2 .* alone$/.test(start)),
    [],
  );
});

rigTest(
  "volume homes: a stack finds its volume, and waits if it is ambiguous or gone",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
    const file = join(manager.host.directory, "compose.yaml");
    const db = `{ image: "${IMAGE}", command: [sleep, "1000"], volumes: ["data:/data"], stop_signal: SIGKILL }`;
    await writeFile(file, `services: { db: ${db} }\nvolumes: { data: {} }`);
    const deploy = (): Promise<string> =>
      manager.must("stack", "deploy", "--detach", "--resolve-image", "never", "-c", file, "shop");
    const untilRunningOn = (daemon: Daemon): Promise<unknown> =>
      until(
        `the task runs on ${daemon.name}`,
        async () => (await cluster.containersOn(daemon, "shop_db")).length === 1,
      );
    await manager.host.docker("volume", "create", "logs");
    for (const { host } of cluster.daemons) await host.docker("volume", "create", "shop_data");
    await untilPrinted(manager, "volume ls", /shop_data +\S+ +h1, h2/);

    await deploy();
    await untilPrinted(manager, "service ps shop_db", /is on several nodes \(h1, h2\)/);
    await manager.must("volume", "choose", "shop_data", "h2");
    await untilRunningOn(worker);
    t.regex(await manager.must("volume", "ls"), /shop_data +h2 +\S+ +h1 \(superseded\) +shop_db/);
    const runOn = ({ socket }: Daemon, ...flags: readonly string[]) =>
      attempt(["docker", "-H", `unix://${socket}`, "run", "--rm", ...flags, IMAGE, "true"]);
    for (const flag of ["--volume=shop_data:/data:ro", "--mount=src=shop_data,dst=/data"])
      t.regex((await runOn(manager, flag)).stderr, /is on h2.*skein volume export shop_data/);
    t.is((await runOn(manager, "--volume=/data", "--volume=/etc:/host:ro")).code, 0);
    await manager.must("volume", "choose", "logs", "h1");
    t.regex((await runOn(worker, "--volume=logs:/logs")).stderr, /volume logs is on h1/);

    await manager.must("stack", "rm", "shop");
    await deploy();
    await untilRunningOn(worker);

    await manager.must("stack", "rm", "shop");
    await until(
      "the volume is removed",
      async () => (await worker.host.attemptDocker("volume", "rm", "shop_data")).code === 0,
    );
    await deploy();
    await untilPrinted(manager, "service ps shop_db", /volume shop_data has vanished from h2/);
    t.is(await worker.host.docker("volume", "ls", "-q"), "");
    t.regex((await manager.skein("volume", "forget", "shop_data")).stderr, /To confirm, add --yes/);
    await manager.must("volume", "forget", "--yes", "shop_data");
    await untilRunningOn(worker);

    const removal = await manager.skein("node", "rm", "--force", "h2");
    t.regex(removal.stderr, /^WARNING: volume shop_data was on h2\./);
  },
);
