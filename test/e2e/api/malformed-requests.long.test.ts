// Load: busy
import { readFileSync } from "node:fs";
import { MALFORMED_FILES, argumentsFor } from "../../api/support/malformed-files.ts";
import { MalformedClient, faultOf } from "../../api/support/malformed-client.ts";
import { REPORTED, malformedRequests } from "../../api/support/malformed-requests.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster, type NodeJson } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { commitSeed } from "../../random-runs/first-seed.ts";

const rigTest = await rigTests();
const COUNT = Number(process.env["SKEIN_REQUESTS"] ?? 300);

/** Managers keep up to 80 MiB of raft log in memory, and the heap shrinks slowly. */
const MAX_GROWTH_MIB = 200;

rigTest(
  "malformed requests and files: managers reject them without affecting other clients, nodes or tasks",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
    const { daemons } = cluster;
    await cluster
      .daemon(1)
      .must("service", "create", "--name", "steady", "--replicas", "3", IMAGE, "sleep", "100000");
    await cluster.untilRunning(cluster.daemon(1), "steady", 3);
    const tasks = await tasksOf(cluster);
    const pids = daemons.map(({ pid }) => pid);
    const memory = pids.map(residentMib);
    const leader = (await cluster.leader()).name;
    const done = new AbortController();
    const bystander = useCluster(daemons, done.signal);

    const seed = commitSeed();
    t.log(`SEED=${seed}`);
    const faults = await Promise.all(
      daemons.map(async (daemon, index) => [
        ...(await sendRequests(daemon, seed + index)),
        ...(await sendFiles(daemon, index)),
      ]),
    );
    done.abort();
    const { calls, failures } = await bystander;

    t.deepEqual(faults.flat(), []);
    t.deepEqual(failures, []);
    t.true(calls > 10);
    t.deepEqual(await tasksOf(cluster), tasks, "no task is replaced");
    t.is((await cluster.leader()).name, leader);
    await until("the managers' memory is released", () =>
      pids.every((pid, index) => residentMib(pid) < (memory[index] ?? 0) + MAX_GROWTH_MIB),
    );
    for (const { name, logFile } of daemons) {
      const lines = readFileSync(logFile, "utf8").split("\n");
      t.deepEqual(
        lines.filter((line) => line.includes("unexpected")),
        [],
        name,
      );
    }
  },
);

/** Lists the ids and states of the tasks of service `steady`. */
async function tasksOf(cluster: Cluster): Promise<readonly string[]> {
  const tasks = (await cluster.wanted(cluster.daemon(1), "steady")) ?? [];
  return tasks.map(({ ID, Status }) => `${ID} ${Status.State}`).sort();
}

/** Throws if the process has exited. */
function residentMib(pid: number): number {
  const [, kib] = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Math.round(Number(kib) / 1024);
}

async function sendRequests(daemon: Daemon, seed: number): Promise<readonly string[]> {
  const client = new MalformedClient(daemon.socket, `of-${daemon.name}`);
  await client.prepare();
  const faults: string[] = [];
  for (const request of [...REPORTED, ...malformedRequests(seed, COUNT)]) {
    const fault = faultOf(request, await client.send(request));
    if (fault !== undefined) faults.push(fault);
  }
  return faults;
}

/** Every third file goes to this daemon. */
async function sendFiles(daemon: Daemon, index: number): Promise<readonly string[]> {
  const faults: string[] = [];
  for (const file of MALFORMED_FILES.filter((_, number) => number % 3 === index)) {
    const { code, stderr } = await daemon.skein(...argumentsFor(file, daemon.host.directory));
    if (code === 0 || !file.names.test(stderr)) {
      faults.push(`${file.command.join(" ")}: exit ${code}, and not ${file.names}: ${stderr}`);
    }
  }
  return faults;
}

/** Writes through one manager and reads through all, until `signal` aborts. */
async function useCluster(
  daemons: readonly Daemon[],
  signal: AbortSignal,
): Promise<{ readonly calls: number; readonly failures: readonly string[] }> {
  const failures: string[] = [];
  let calls = 0;
  while (!signal.aborted) {
    for (const daemon of daemons) {
      const name = `config-${calls++}`;
      const client = new MalformedClient(daemon.socket, name);
      const body = JSON.stringify({ Name: name, Data: "YQ==" });
      for (const [method, path] of [
        ["POST", "/configs/create"],
        ["GET", `/configs/${name}`],
        ["GET", "/nodes"],
        ["DELETE", `/configs/${name}`],
      ] as const) {
        const answer = await client.ask(method, path, method === "POST" ? body : undefined);
        if (path === "/nodes") failures.push(...unready(answer.body));
        if (answer.status >= 200 && answer.status < 300) continue;
        failures.push(`${daemon.name}: ${method} ${path}: ${answer.status} ${answer.body}`);
      }
    }
  }
  return { calls, failures };
}

function unready(body: string): readonly string[] {
  const nodes = JSON.parse(body) as readonly NodeJson[] | { readonly message: string };
  if (!Array.isArray(nodes)) return [];
  return (nodes as readonly NodeJson[])
    .filter(({ Status }) => Status.State !== "ready")
    .map(({ Description, Status }) => `${Description.Hostname} is ${Status.State}`);
}
