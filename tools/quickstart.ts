/**
 * Single-machine demo that needs only Node.js. Starts three managers and two workers, scales a
 * service, kills nodes to show recovery, and cleans up.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { Command, Option } from "commander";
import { reservePort } from "../test/support/addresses.ts";
import { killProcessesIn } from "../test/support/leftovers.ts";
import { MEMORY_ROOT } from "../test/support/platform.ts";
import { leaderOf, countRunning, tryScale, until } from "./quickstart/cluster.ts";
import { startDaemon, stopDaemon, type Daemon } from "./quickstart/daemons.ts";
import { chooseEngine, type ChosenEngine } from "./quickstart/engine.ts";
import { skeinOutput, report, print, skein } from "./quickstart/show.ts";

const SERVICE = "hello";
const COMMAND = ["sh", "-c", "while :; do echo hello; sleep 5; done"];

const options = new Command("quickstart")
  .description("Three managers, two workers, one service: deploy, scale, kill, heal.")
  .addOption(
    new Option("--engine <kind>", "docker sets up Docker Engine if none is running").choices([
      "docker",
      "process",
    ]),
  )
  .option("--keep", "leave the cluster running and print usage instructions")
  .parse()
  .opts<{ readonly engine?: string; readonly keep?: true }>();

const home = mkdtempSync(join(tmpdir(), "skein-quickstart-"));
const mark = home.slice(home.lastIndexOf("-") + 1);
const memory = join(MEMORY_ROOT, `${basename(home)}.memory`);
const daemons: Daemon[] = [];
let engine: ChosenEngine | undefined;
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => void cleanUp().then(() => process.exit(130)));
}

try {
  engine = await chooseEngine(options.engine, home);
  await formCluster(engine);
  await deploy(engine);
  const dead = await killLeader();
  await killWorker(dead);
  if (options.keep) printUsage(engine);
  else await cleanUp();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  print(`The daemons' logs: ${home}/*/skeind.log`);
  await cleanUp({ keepLogs: true });
  process.exitCode = 1;
}

function daemon(name: string): Daemon {
  const found = daemons.find((one) => one.name === name);
  if (!found) throw new Error(`No daemon ${name}`);
  return found;
}

async function formCluster({ options: engineOptions }: ChosenEngine): Promise<void> {
  const from = performance.now();
  const names = ["manager1", "manager2", "manager3", "worker1", "worker2"];
  const flags = [...engineOptions, "--memory-dir", memory];
  const starts = await Promise.allSettled(
    // macOS has no other loopback address.
    names.map(async (name) => startDaemon(home, name, `127.0.0.1:${await reservePort()}`, flags)),
  );
  daemons.push(...starts.flatMap((each) => (each.status === "fulfilled" ? each.value : [])));
  for (const each of starts) if (each.status === "rejected") throw each.reason;
  report("five daemons started", performance.now() - from);

  const first = daemon("manager1");
  const joining = performance.now();
  await skein(first.socket, [
    "init",
    "--advertise-addr",
    first.address,
    "--listen-addr",
    first.address,
  ]);
  for (const one of daemons.slice(1)) {
    const role = one.name.startsWith("manager") ? "manager" : "worker";
    const token = (await skeinOutput(first.socket, ["join-token", "-q", role]))?.trim() ?? "";
    const addresses = ["--advertise-addr", one.address, "--listen-addr", one.address];
    await skein(one.socket, ["join", ...addresses, "--token", token, first.address]);
  }
  await until("every node is ready", async () => {
    const table = await skeinOutput(first.socket, ["node", "ls", "--format", "{{.Status}}"]);
    return (
      table
        ?.trim()
        .split("\n")
        .filter((status) => status === "Ready").length === 5 || undefined
    );
  });
  report("a cluster of five formed", performance.now() - joining);
  await skein(first.socket, ["node", "ls"]);
}

async function deploy({ image }: ChosenEngine): Promise<void> {
  const { socket } = daemon("manager1");
  const marks = ["--container-label", `io.skein.quickstart=${mark}`];
  const create = performance.now();
  await skein(socket, [
    ...[
      "service",
      "create",
      "--detach",
      "--no-resolve-image",
      "--name",
      SERVICE,
      "--replicas",
      "6",
      "--stop-grace-period",
      "1s",
    ],
    ...[...marks, image, ...COMMAND],
  ]);
  await waitForReplicas(6, []);
  report("6 of 6 replicas run", performance.now() - create);
  await skein(socket, ["service", "ps", SERVICE]);

  const scale = performance.now();
  await skein(socket, ["service", "scale", "--detach", `${SERVICE}=10`]);
  await waitForReplicas(10, []);
  report("10 of 10 replicas run", performance.now() - scale);
}

async function killLeader(): Promise<Daemon> {
  const leader = await leaderOf(daemon("manager1"), daemons);
  if (!leader) throw new Error("No manager reports a leader");
  const others = daemons.filter((one) => one !== leader && one.name.startsWith("manager"));
  print(`Killing the leader, ${leader.name}, with SIGKILL`);
  const from = performance.now();
  leader.process.kill("SIGKILL");
  const write = await until("another leader accepts a write", async () => {
    const accepted = await Promise.all(others.map((one) => tryScale(one, SERVICE, 11)));
    return accepted.includes(true) || undefined;
  });
  report("another manager leads, and the next write was accepted", write.ms);
  await waitForReplicas(11, [leader]);
  report("11 of 11 replicas run, none of them on the dead manager", performance.now() - from);
  return leader;
}

async function killWorker(leader: Daemon): Promise<void> {
  const worker = daemon("worker2");
  const manager = daemons.find((one) => one !== leader && one.name.startsWith("manager"));
  if (!manager) throw new Error("No manager is left");
  print(`Killing ${worker.name} with SIGKILL`);
  const from = performance.now();
  worker.process.kill("SIGKILL");
  await waitForReplicas(11, [leader, worker]);
  report("11 of 11 replicas run again, none of them on the dead worker", performance.now() - from);
  await skein(manager.socket, ["node", "ls"]);
  await skein(manager.socket, ["service", "ls"]);
}

/** Shows progress until `count` replicas run on live nodes. */
async function waitForReplicas(count: number, dead: readonly Daemon[]): Promise<void> {
  const manager = daemons.find((one) => one.name.startsWith("manager") && !dead.includes(one));
  let lastCount = -1;
  await until(`${count} replicas run`, async () => {
    const now = manager && (await countRunning(manager, SERVICE, dead));
    if (now !== undefined && now !== lastCount) {
      lastCount = now;
      print(`  ${"▮".repeat(now)}${"▯".repeat(Math.max(0, count - now))} ${now} of ${count} run`);
    }
    return now === count || undefined;
  });
}

function printUsage({ keep }: ChosenEngine): void {
  const { socket } =
    daemons.find((one) => one.process.exitCode === null && one.process.signalCode === null) ??
    daemon("worker1");
  const pids = [...daemons.flatMap(({ process: { pid } }) => pid ?? []), ...keep()];
  print("The cluster keeps running. To use it:");
  console.log(`
    export SKEIN_HOST=unix://${socket}
    alias skein='node ${process.cwd()}/build/bin/skein.js'
    skein node ls
    skein service ps ${SERVICE}
    skein service scale ${SERVICE}=3

  Logs: ${home}/*/skeind.log
  To stop it: skein service rm ${SERVICE}; sleep 3; kill ${pids.join(" ")}; sleep 2; rm -rf ${home} ${memory}
`);
  for (const one of daemons) one.process.unref();
}

async function cleanUp({ keepLogs = false } = {}): Promise<void> {
  print("Cleaning up");
  const alive = daemons.find(
    (one) =>
      one.name.startsWith("manager") &&
      one.process.exitCode === null &&
      one.process.signalCode === null,
  );
  if (alive) await skeinOutput(alive.socket, ["service", "rm", SERVICE]);
  await Promise.all(daemons.map(stopDaemon));
  for (const { directory } of daemons) killProcessesIn(join(directory, "state"));
  await engine?.release(mark);
  rmSync(memory, { recursive: true, force: true });
  if (!keepLogs) rmSync(home, { recursive: true, force: true });
}
