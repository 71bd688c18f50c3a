import { setTimeout as sleep } from "node:timers/promises";
import {
  leaderOf,
  managersWithout,
  type ClusterMember,
  type Contender,
} from "../swarm/contender.ts";
import { cpuMsOf, hostCpuMs } from "../swarm/cpu-time.ts";
import type { Results } from "./results.ts";
import { Workload } from "./workload.ts";

const SETTLE_MS = 15_000;
/** A multiple of most resync intervals. */
const MEASURE_MS = 30_000;

interface Subject {
  readonly row: string;
  readonly cluster: Contender;
  readonly member: ClusterMember | undefined;
}

/** Measures lone managers with 11 tasks on an overlay. */
export async function measureLoneManagers(
  clusters: readonly Contender[],
  rounds: number,
  results: Results,
): Promise<void> {
  await measureTogether((await Promise.all(clusters.map(loadLoneManager))).flat(), rounds, results);
}

/** Measures a leader, a follower and a worker of clusters without tasks. */
export async function measureRoles(
  clusters: readonly Contender[],
  rounds: number,
  results: Results,
): Promise<void> {
  await measureTogether((await Promise.all(clusters.map(rolesOf))).flat(), rounds, results);
}

/** All subjects are measured at the same time, so that other load affects them alike. */
async function measureTogether(
  subjects: readonly Subject[],
  rounds: number,
  results: Results,
): Promise<void> {
  await sleep(SETTLE_MS);
  for (let round = 0; round < rounds; round++)
    await Promise.all(subjects.map((subject) => measure(subject, results)));
}

async function loadLoneManager(cluster: Contender): Promise<readonly Subject[]> {
  const workload = await Workload.on(cluster, cluster.name);
  await workload.create(["web"], 10);
  await workload.create(["db"], 1);
  return [{ row: "idle lone manager with 11 tasks", cluster, member: cluster.members[0] }];
}

async function rolesOf(cluster: Contender): Promise<readonly Subject[]> {
  const leader = await leaderOf(cluster.members);
  return [
    { row: "idle leader of three", cluster, member: leader },
    { row: "idle follower of three", cluster, member: managersWithout(cluster.members, leader)[0] },
    { row: "idle worker", cluster, member: cluster.members.at(-1) },
  ];
}

/** The first row is the whole host: skeind, dockerd, containerd, its shims and all child programs. */
async function measure({ row, cluster, member }: Subject, results: Results): Promise<void> {
  const host = cluster.rig.hosts.find(({ name }) => name === member?.host);
  if (!member || !host) throw new Error(`${cluster.name} has no ${row}`);
  const pids = [...new Set([await member.pid(), (await member.enginePid()) ?? 0])];
  const daemonsCpuMs = (): number => pids.reduce((ms, pid) => ms + cpuMsOf(pid), 0);
  const [hostMs, daemonsMs] = [await hostCpuMs(host), daemonsCpuMs()];
  await sleep(MEASURE_MS);
  const add = (name: string, ms: number): void =>
    results.add(`${name} (% of a core)`, cluster.name, (100 * ms) / MEASURE_MS);
  add(row, (await hostCpuMs(host)) - hostMs);
  add(`${row}, without containerd`, daemonsCpuMs() - daemonsMs);
}
