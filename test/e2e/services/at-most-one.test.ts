import { mkdir, readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { must } from "../../../src/base/assert.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

/** Appends its node and task to a file. It notes the stop signal, and continues until it is killed. */
const WRITER =
  'trap "touch /data/signalled" TERM; while :; do echo $ME >> /data/writers; sleep 0.1; done';

/** Long enough for a restart of the daemon on a busy machine. */
const PATIENCE = "10s";

async function watchdogPidOf({ stateDirectory }: Daemon): Promise<number | undefined> {
  const { nodeId } = JSON.parse(await readFile(join(stateDirectory, "state.json"), "utf8")) as {
    nodeId: string;
  };
  const text = await readFile(`/dev/shm/skein/${nodeId}.leases/watchdog.pid`, "utf8").catch(
    () => "",
  );
  return Number(text) || undefined;
}

rigTest("at most one: two hosts share a directory and never write at once", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
  const manager = cluster.daemon(1);
  const shared = join(manager.host.directory, "shared");
  await mkdir(shared);
  /** Each run of lines from one container. One that took turns with another appears repeatedly. */
  const turns = async (): Promise<readonly string[]> => {
    const text = await readFile(join(shared, "writers"), "utf8").catch(() => "");
    return text.split("\n").filter((line, at, lines) => line !== "" && line !== lines[at - 1]);
  };
  const untilWriter = async (count: number): Promise<Daemon> => {
    const hasStarted = async (): Promise<boolean> => new Set(await turns()).size >= count;
    await until(`writer ${count} starts`, hasStarted, { withinMs: 120_000 });
    await cluster.untilRunning(manager, "db", 1);
    const last = (await turns()).at(-1) ?? "";
    t.is((await turns()).length, count);
    return must(
      cluster.daemons.find(({ name }) => last.startsWith(`${name}.`)),
      "no writer",
    );
  };
  await manager.must(
    ...["service", "create", "--detach", "--no-resolve-image", "--name", "db", "--at-most-one"],
    ...["--patience", PATIENCE, "--stop-grace-period", "2s", "--restart-delay", "0s"],
    ...["--constraint", "node.role==worker", "--env", "ME={{.Node.Hostname}}.{{.Task.ID}}"],
    ...["--mount", `type=bind,src=${shared},dst=/data`, IMAGE, "sh", "-c", WRITER],
  );
  const first = await untilWriter(1);

  // The daemon replaces a watchdog that dies. The new one outlives the daemon.
  const killed = must(await watchdogPidOf(first), "no watchdog");
  process.kill(killed, "SIGKILL");
  await until(
    "a new watchdog runs",
    async () => ((await watchdogPidOf(first)) ?? killed) !== killed,
  );
  await first.kill();
  const reason = new RegExp(`task \\w+ on ${first.name} has stopped, or its lease runs out at`);
  await Promise.all([
    manager.must("node", "update", "--availability", "drain", first.name),
    until("service ps explains the wait", async () =>
      reason.test(await manager.must("service", "ps", "--no-trunc", "db")),
    ),
  ]);
  const second = await untilWriter(2);
  t.true((await readdir(shared)).includes("signalled"));
  await until("the watchdog exits", async () => (await watchdogPidOf(first)) === undefined);
  await first.start();
  await manager.must("node", "update", "--availability", "active", first.name);
  await cluster.untilReady(3);

  await cluster.rig.network.cut(second.name);
  second.pause();
  await second.host.pauseEngine();
  try {
    t.is(await untilWriter(3), first);
  } finally {
    await second.host.resumeEngine();
    second.resume();
  }
  await cluster.rig.network.heal(second.name);
  await cluster.untilReady(3);
  await until(
    "the old container is reported",
    async () => (await cluster.containersOn(second, "db")).length === 0,
  );
  t.is((await turns()).length, 3);
});
