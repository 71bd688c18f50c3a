import { existsSync, readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Host } from "../test/e2e/rig/host.ts";
import { Rig } from "../test/e2e/rig/rig.ts";
import { run } from "../test/e2e/rig/shell.ts";
import { Daemon, builtIn } from "../test/e2e/skein/daemon.ts";
import { MANAGERS } from "./swarm/contender.ts";
import { LoadConnection } from "./swarm/load-connection.ts";
import { alternate, summaryOf, type Sample, type Side } from "./swarm/paired.ts";

const SETTLE_MS = 15_000;
const [IDLE_WINDOWS, IDLE_WINDOW_MS] = [4, 5000];
const WARM_UP_CREATES = 4000;
const BLOCKS = 20;
const LOADS = [
  { clients: 1, creates: 25 },
  { clients: 16, creates: 96 },
  { clients: 64, creates: 192 },
];
const PLACEMENTS_PER_ROUND = 3;

type Pair<T> = readonly [base: T, other: T];
type Report = (measure: string, samples: readonly Sample[]) => void;

/** Compares this checkout with the built one in the folder BASE. Each round starts new daemons. */
export async function benchRegression(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const base = process.env["BASE"];
  if (!base || !existsSync(`${base}/build/bin/skeind.js`))
    throw new Error('Set BASE to another checkout, after "npm run build" there');
  const results: Record<string, Sample[]> = {};
  const report: Report = (measure, samples) => {
    print(`${measure}: ${summaryOf(samples)}`);
    (results[measure] ??= []).push(...samples);
  };
  for (let round = 0; round < rounds; round++) {
    await compareManagers([base, "."], report);
    report("placement of 10,000 tasks", await comparePlacement([base, "."], round));
  }
  return Object.entries(results).map(([measure, samples]) => `${measure}: ${summaryOf(samples)}`);
}

async function compareManagers([base, other]: Pair<string>, report: Report): Promise<void> {
  await using rig = await Rig.up({ hosts: 2 * MANAGERS });
  const clusters = await Promise.all([
    startManagers(rig.hosts.slice(0, MANAGERS), base),
    startManagers(rig.hosts.slice(MANAGERS), other),
  ]);
  const cpuMs = (side: Side): number =>
    clusters[side].reduce((sum, { pid }) => sum + threadCpuMs(pid), 0);
  await sleep(SETTLE_MS);
  const idle: Sample[] = [];
  while (idle.length < IDLE_WINDOWS) {
    const [baseMs, otherMs] = [cpuMs(0), cpuMs(1)];
    await sleep(IDLE_WINDOW_MS);
    idle.push([cpuMs(0) - baseMs, cpuMs(1) - otherMs]);
  }
  report("idle, CPU time", idle);
  for (const [leader] of clusters) await createServices(leader!, 8, WARM_UP_CREATES);
  for (const { clients, creates } of LOADS) {
    const work = (side: Side): Promise<void> =>
      createServices(clusters[side][0]!, clients, creates);
    const { wall, cpu } = await alternate(BLOCKS, work, cpuMs);
    report(`${creates} creates, ${clients} at a time`, wall);
    report(`${creates} creates, ${clients} at a time, CPU time`, cpu);
  }
}

async function startManagers(hosts: readonly Host[], checkout: string): Promise<readonly Daemon[]> {
  const daemons = hosts.map((host) => new Daemon(host));
  for (const daemon of daemons) daemon.installation = builtIn(checkout);
  await Promise.all(daemons.map((daemon) => daemon.start()));
  const [leader, ...followers] = daemons as [Daemon, ...Daemon[]];
  await leader.must("init", "--advertise-addr", leader.host.address);
  const token = await leader.must("join-token", "-q", "manager");
  for (const follower of followers)
    await follower.must("join", "--token", token, `${leader.host.address}:2377`);
  return daemons;
}

let serviceCount = 0;

async function createServices({ socket }: Daemon, clients: number, count: number): Promise<void> {
  const runClient = async (): Promise<void> => {
    using connection = new LoadConnection(socket);
    for (let sent = 0; sent < count / clients; sent++) {
      const status = await connection.post("/services/create", {
        Name: `s${serviceCount++}`,
        TaskTemplate: { ContainerSpec: { Image: "none" } },
        Mode: { Replicated: { Replicas: 0 } },
      });
      if (status !== 201) throw new Error(`A create at ${socket} failed with status ${status}`);
    }
  };
  await Promise.all(Array.from({ length: clients }, runClient));
}

/** Sums the scheduler's counts of all threads, which are finer than clock ticks. */
function threadCpuMs(pid: number): number {
  return readdirSync(`/proc/${pid}/task`)
    .map((thread) => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8"))
    .reduce((sum, line) => sum + Number.parseInt(line, 10) / 1e6, 0);
}

async function comparePlacement(
  checkouts: Pair<string>,
  round: number,
): Promise<readonly Sample[]> {
  const command = [process.execPath, "build/bench/main.js", "orchestrate", "--rounds", "1"];
  const samples: Sample[] = [];
  while (samples.length < PLACEMENTS_PER_ROUND) {
    const sample: Sample = [0, 0];
    for (const side of (round + samples.length) % 2 === 0 ? [0, 1] : [1, 0]) {
      const sizes = JSON.parse(await run(command, { cwd: checkouts[side]! })) as {
        allMs: number;
      }[];
      sample[side] = sizes[1]!.allMs;
    }
    samples.push(sample);
  }
  return samples;
}
