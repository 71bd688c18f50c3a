import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

/** Copying the file takes long enough for a fault to arrive during the pause. */
const WRITER = `dd if=/dev/zero of=/data/file bs=1M count=400 conv=notrunc
while :; do echo >> /data/file; sleep 0.2; done`;

rigTest("backup: the pause ends whatever is killed, and the task stays healthy", async (t) => {
  await useRestic();
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const daemon = cluster.daemon(1);
  const { host } = daemon;
  await daemon.must(
    ...["service", "create", "--name", "db", "--mount", "src=data,dst=/data"],
    ...["--health-cmd", "sleep 0.5", "--health-interval", "200ms", "--health-timeout", "8s"],
    ...["--health-retries", "2", "--stop-signal", "SIGKILL", IMAGE, "sh", "-c", WRITER],
  );
  const containers = await cluster.containersOn(daemon, "db");
  const store = join(host.directory, "store");
  mkdirSync(store);
  await daemon.must("backups", "enable", store);
  const isPaused = async () => (await host.containerIds({ status: ["paused"] })).length > 0;
  const untilResumed = () => until("db is resumed", async () => !(await isPaused()));
  const duringPause = async (fault: (pid: number) => Promise<unknown>): Promise<string> => {
    const backup = daemon.skein("backups", "run", "data");
    await until("db is paused", isPaused, { everyMs: 10 });
    const { pid } = daemon;
    process.kill(pid, "SIGSTOP");
    await fault(pid);
    await untilResumed();
    const { code, stdout, stderr } = await backup;
    t.log(stdout + stderr);
    t.is(code, 1);
    await cluster.untilReady(1);
    await until(
      "the copy is removed",
      async () => (await host.docker("volume", "ls", "-q")) === "data",
    );
    return stdout + stderr;
  };

  await duringPause(async () => {
    await daemon.kill();
    await untilResumed();
    await daemon.start();
  });
  await duringPause(async (pid) => {
    process.kill(Number(await run(["pgrep", "-P", String(pid), "skein-watchdog"])), "SIGKILL");
    await daemon.kill();
    t.true(await isPaused());
    await daemon.start();
  });
  const error = await duringPause((pid) => untilResumed().then(() => process.kill(pid, "SIGCONT")));
  t.regex(error, /needs a pause of more than 10 s/);

  await daemon.must("service", "update", "-d", "--backup-pause-limit", "1m", "db");
  t.log(await daemon.must("backups", "run", "data"));
  t.deepEqual(await cluster.containersOn(daemon, "db"), containers);
});

const PROJECT = `services:
  db:
    image: ${tagOf("postgres")}
    pull_policy: never
    environment: { POSTGRES_PASSWORD: secret }
    healthcheck: { test: pg_isready -h 127.0.0.1 -U postgres, interval: 1s, retries: 300 }
    volumes: [db:/var/lib/postgresql/data]
    x-skein:
      backup_command: pg_basebackup -U postgres -D - -Ft -X fetch -c fast
volumes:
  db:
`;

rigTest("backup: Postgres starts from what the manual's backup command has saved", async (t) => {
  const restic = await useRestic();
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const daemon = cluster.daemon(1);
  const { host } = daemon;
  await importImages([host], ["postgres"]);
  const folder = await ProjectFolder.create(daemon, "shop");
  await folder.write("compose.yaml", PROJECT);
  await folder.run("skein up");
  const [db = ""] = await cluster.containersOn(daemon, "shop_db");
  const psql = ["psql", "-U", "postgres", "-Atc"];
  await host.docker("exec", db, ...psql, "create table t as select generate_series(1, 999)");
  const [store, copy] = [join(host.directory, "store"), join(host.directory, "copy")];
  mkdirSync(store);
  const env = { RESTIC_PASSWORD: await daemon.must("backups", "enable", store) };

  await daemon.must("backups", "run", "shop_db");

  await run(
    [restic, "--no-cache", "-r", `${store}/volumes/shop_db`, "restore", "latest", "-t", copy],
    { env },
  );
  t.regex(await run(["ls", `${copy}/_data`]), /backup_label/);
  const id = await host.docker(
    "run",
    "-d",
    "-v",
    `${copy}/_data:/var/lib/postgresql/data`,
    tagOf("postgres"),
  );
  await until("the copy has all rows", async () =>
    (await host.attemptDocker("exec", id, ...psql, "select count(*) from t")).stdout.includes(
      "999",
    ),
  );
});
