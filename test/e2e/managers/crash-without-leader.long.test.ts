import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const PATIENT = { withinMs: 90_000, everyMs: 250 };
const SERVE =
  "echo run >> /data/runs; cat /run/secrets/key /data/runs > /tmp/index.html; exec httpd -f -p 80 -h /tmp";
const words = (text: string): readonly string[] => text.split(" ");

/** Runs a database and four other tasks on h2, and then cuts the manager's power. */
async function loseManager(cluster: Cluster): Promise<void> {
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  await manager.must(...words("node update --availability drain h1"));
  await manager.must(...words("network create --driver overlay back"));
  const keyFile = join(manager.host.directory, "key");
  await writeFile(keyFile, "sesame\n");
  await manager.must("secret", "create", "key", keyFile);
  const create = (name: string, options: string, script = "exec sleep 3600"): Promise<string> => {
    const common = `--detach --name ${name} --network back --restart-delay 1s --stop-signal KILL`;
    return manager.must(...words(`service create ${common} ${options} ${IMAGE} sh -c`), script);
  };
  await create(
    "db",
    "--secret key -p 8080:80 --mount src=db,dst=/data --health-cmd true --health-interval 1s",
    SERVE,
  );
  await create("client", "--restart-max-attempts 1");
  await create("shared", "--mount type=bind,src=/tmp,dst=/data");
  await create("job", "--mode replicated-job");
  await create("once", "--restart-condition none");
  for (const name of ["db", "client", "shared", "once"])
    await cluster.untilRunning(manager, name, 1);
  await until("the job runs", async () => (await cluster.containersOn(worker, "job")).length > 0);
  await until("db serves", async () => (await worker.host.attempt(fetch(cluster))).code === 0);
  await cluster.rig.network.cut("h1");
  await manager.host.crash();
}

function fetch(cluster: Cluster): readonly string[] {
  return words(`curl -fsS -m 2 ${cluster.daemon(2).host.address}:8080`);
}

rigTest("no leader: a crashed database restarts in place, but not after a reboot", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  const { host } = worker;
  const running = (name: string): Promise<readonly string[]> => cluster.containersOn(worker, name);
  const untilRuns = async (count: number): Promise<void> => {
    const expected = `sesame${"\nrun".repeat(count)}`;
    const serves = async (): Promise<boolean> =>
      (await host.attempt(fetch(cluster))).stdout.trim() === expected;
    await until(`run ${count} of db serves`, serves, PATIENT).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${worker.log()}`);
    });
  };
  const untilRefused = (reason: string): Promise<unknown> =>
    until(
      `the log says "${reason}"`,
      async () => (await readFile(worker.logFile, "utf8")).includes(reason),
      PATIENT,
    );
  await loseManager(cluster);

  const names = ["db", "client", "shared", "job", "once"];
  const [db = "", client = "", ...others] = (await Promise.all(names.map(running))).flat();
  await host.docker("kill", db, client, ...others);
  await untilRuns(2);
  const health = ["inspect", "--format", "{{.State.Health.Status}}", db];
  await until("the restart is complete", async () => (await host.docker(...health)) === "healthy");
  await untilRefused("may write the storage of /data");
  await until("the client runs", async () => (await running("client")).length === 1, PATIENT);
  const reachesDb = async (): Promise<boolean> =>
    (await host.attemptDocker("exec", client, ...words("timeout 5 wget -qO- db"))).code === 0;
  await until("the client reaches db by name", reachesDb, PATIENT);

  await worker.kill();
  await host.docker("kill", db, client);
  await worker.start();
  await untilRuns(3);
  await untilRefused("it has used its restart attempts");
  // The program may answer before the engine lists its container.
  await until("the engine lists db", async () => (await running("db")).length > 0);
  t.deepEqual(await Promise.all(names.map(running)), [[db], [], [], [], []]);

  await cluster.rig.network.heal("h1");
  await manager.host.startEngine();
  await manager.start();
  const errors = async (): Promise<string> =>
    (await manager.skein(...words("service ps db --no-trunc --format {{.Error}}"))).stdout.trim();
  await until("the task reports its restarts", async () => (await errors()) !== "", PATIENT);
  t.is(
    await errors(),
    '"restarted in place without a leader 2 times, last after: task: non-zero exit (137)"',
  );
  await cluster.untilRunning(manager, "shared", 1);
  t.deepEqual(await running("db"), [db]);
  await untilRuns(3);

  await manager.kill();
  await host.crash();
  await host.startEngine();
  await worker.start();
  // The duration is the subject: well beyond the wait for an election and the restart delay.
  await sleep(12_000);
  t.deepEqual(await running("db"), []);
  await manager.start();
  await untilRuns(4);
});
