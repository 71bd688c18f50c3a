import { spawn, type ChildProcess } from "node:child_process";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import { createService, runningTasks, timeUntil, tryScale } from "./swarm/api.ts";
import {
  MANAGERS,
  listNodes,
  leaderOf,
  managersWithout,
  untilReady,
  upDocker,
  upSkein,
  type ClusterMember,
  type Contender,
} from "./swarm/contender.ts";
import { SERVICE, asService } from "./swarm/deployments.ts";
import { compare, median } from "./swarm/statistics.ts";

interface Times {
  readonly leaderKilled: number[];
  readonly workerKilled: number[];
  readonly leaderLost: number[];
}

const REPLICAS = 20;
/** Each poll makes three requests, which take CPU time from the starting containers. */
const POLL_MS = 50;

/**
 * Times recovery after kill -9: of the leader, until the next write succeeds, and of a worker
 * or the leader, until all replicas run again. Also checks Skein for flapping under CPU overload.
 */
export async function benchFailover(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const docker = await measure(upDocker, rounds, print);
  const skein = await measure(upSkein, rounds, print, (each) => underLoad(each, rounds, print));
  return {
    bench: "failover",
    hosts: 5,
    rounds,
    leaderKilledUntilNextWrite: compare(skein.leaderKilled, docker.leaderKilled),
    workerKilledUntilAllRun: compare(skein.workerKilled, docker.workerKilled),
    leaderKilledUntilAllRun: compare(skein.leaderLost, docker.leaderLost),
    underFullCpuLoad: skein.extra,
  };
}

async function measure(
  up: () => Promise<Contender>,
  rounds: number,
  print: (text: string) => void,
  after?: (contender: Contender) => Promise<unknown>,
): Promise<Times & { readonly extra: unknown }> {
  const contender = await up();
  const times: Times = { leaderKilled: [], workerKilled: [], leaderLost: [] };
  try {
    const { members } = contender;
    await createService(members[0]?.socket ?? "", SERVICE, IMAGE, REPLICAS);
    await waitForReplicas(contender, REPLICAS);
    let replicas = REPLICAS;
    for (let round = 0; round < rounds; round++) {
      replicas = round % 2 === 0 ? REPLICAS + 1 : REPLICAS;
      times.leaderKilled.push(await killLeader(contender, replicas));
      print(
        `${contender.name}: leader killed, next write after ${Math.round(times.leaderKilled.at(-1) ?? 0)} ms`,
      );
      await waitForReplicas(contender, replicas);
      await rebalance(contender, replicas);
      times.workerKilled.push(await killNode(contender, members.at(-1), replicas));
      print(
        `${contender.name}: worker killed, all run after ${Math.round(times.workerKilled.at(-1) ?? 0)} ms`,
      );
      await rebalance(contender, replicas);
      times.leaderLost.push(await killNode(contender, await leaderOf(members), replicas));
      print(
        `${contender.name}: leader killed, all run after ${Math.round(times.leaderLost.at(-1) ?? 0)} ms`,
      );
    }
    return { ...times, extra: await after?.(contender) };
  } finally {
    await contender.down();
  }
}

async function killLeader({ members }: Contender, replicas: number): Promise<number> {
  const leader = await leaderOf(members);
  const others = managersWithout(members, leader);
  const killed = leader.kill();
  const ms = await timeUntil(async () => {
    const accepted = await Promise.all(
      others.map(({ socket }) => tryScale(socket, SERVICE, replicas)),
    );
    return accepted.includes(true);
  }, 120_000);
  await killed;
  await leader.restart();
  await untilReady(members);
  // Its node may never have been down. Until it has rejoined, another kill would end the quorum.
  await timeUntil(() => tryScale(leader.socket, SERVICE, replicas), 120_000);
  return ms;
}

async function killNode(
  { members }: Contender,
  victim: ClusterMember | undefined,
  replicas: number,
): Promise<number> {
  const [manager] = victim ? managersWithout(members, victim) : [];
  if (!victim || !manager) throw new Error("no such node");
  const killed = victim.kill();
  const ms = await timeUntil(
    async () => {
      const nodes = await listNodes([manager]);
      const state = nodes?.find(({ Description }) => Description.Hostname === victim.host)?.Status
        .State;
      return state === "down" && (await runningTasks(manager.socket, SERVICE)) === replicas;
    },
    120_000,
    POLL_MS,
  );
  await killed;
  await victim.restart();
  await untilReady(members);
  // A restarted manager must have rejoined before the next one is killed.
  if (members.indexOf(victim) < MANAGERS)
    await timeUntil(() => tryScale(victim.socket, SERVICE, replicas), 120_000);
  return ms;
}

/** Gives every node its share of tasks. A node that was down in the previous round has none. */
async function rebalance(contender: Contender, replicas: number): Promise<void> {
  const service = asService(contender);
  await service.remove();
  await service.grow(0, replicas);
}

async function waitForReplicas({ members }: Contender, count: number): Promise<void> {
  await timeUntil(
    async () => (await runningTasks(members[0]?.socket ?? "", SERVICE)) === count,
    120_000,
  );
}

const LOAD_MS = 60_000;
const BURNERS = 4;

/**
 * Overloads the CPU for a minute. No node should be marked down, and the leader should not change.
 * Then kills the leader under the same load.
 */
async function underLoad(
  contender: Contender,
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const { members } = contender;
  const burners: ChildProcess[] = Array.from({ length: BURNERS }, () =>
    spawn(process.execPath, ["-e", "for (;;);"], { stdio: "ignore" }),
  );
  let polls = 0;
  let notReady = 0;
  const leaders: string[] = [];
  const leaderKilledMs: number[] = [];
  try {
    const from = performance.now();
    while (performance.now() - from < LOAD_MS) {
      const nodes = await listNodes(members);
      if (nodes) {
        polls++;
        notReady += nodes.filter(({ Status }) => Status.State !== "ready").length;
        const leader = nodes.find((node) => node.ManagerStatus?.Leader === true)?.Description
          .Hostname;
        if (leader !== undefined && leaders.at(-1) !== leader) leaders.push(leader);
      }
      await new Promise((wait) => setTimeout(wait, 100));
    }
    for (let round = 0; round < rounds; round++) {
      leaderKilledMs.push(Math.round(await killLeader(contender, REPLICAS + (round % 2))));
      await waitForReplicas(contender, REPLICAS + (round % 2));
    }
  } finally {
    for (const burner of burners) burner.kill("SIGKILL");
  }
  print(
    `skein under load: ${leaders.length - 1} leader changes, ${notReady} not-ready node samples`,
  );
  return {
    seconds: LOAD_MS / 1000,
    busyPrograms: BURNERS,
    looks: polls,
    leaderChanges: leaders.length - 1,
    nodesSeenNotReady: notReady,
    leaderKilledUntilNextWrite: { median: median(leaderKilledMs), runs: leaderKilledMs },
  };
}
