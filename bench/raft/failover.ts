import { performance } from "node:perf_hooks";
import { RaftProcesses, SIZE } from "./cluster.ts";
import { sleep, percentiles } from "./load.ts";

type Print = (text: string) => void;

const STALL_MS = 1000;

export interface Outage {
  readonly kill9: { readonly p50Ms: number; readonly p99Ms: number };
  readonly kill9AfterDiskStall: { readonly p50Ms: number; readonly p99Ms: number };
  readonly frozen: { readonly p50Ms: number; readonly p99Ms: number };
  readonly plannedLeave: { readonly p50Ms: number; readonly p99Ms: number };
  readonly timesMs: Readonly<
    Record<"kill9" | "kill9AfterDiskStall" | "frozen" | "plannedLeave", readonly number[]>
  >;
}

/** Measures the write outage after killing the leader and after a leadership transfer. */
export async function measureFailover(rounds: number, print: Print): Promise<Outage> {
  const cluster = await RaftProcesses.form();
  try {
    const kills: number[] = [];
    const leaves: number[] = [];
    for (let round = 0; round < rounds; round++) {
      leaves.push(await leave(cluster));
      kills.push(await kill(cluster));
      print(
        `failover: leave ${leaves.at(-1)?.toFixed(1)} ms, kill -9 ${kills.at(-1)?.toFixed(1)} ms`,
      );
    }
    const freezes: number[] = [];
    for (let round = 0; round < rounds; round++) {
      freezes.push(await kill(cluster, "freeze"));
      print(`failover: frozen leader ${freezes.at(-1)?.toFixed(1)} ms`);
    }
    const stalls: number[] = [];
    for (let round = 0; round < rounds; round++) {
      stalls.push(await killAfterStall(cluster, round % 2));
      print(`failover: kill -9 after a disk stall ${stalls.at(-1)?.toFixed(1)} ms`);
    }
    return {
      kill9: percentiles(kills),
      kill9AfterDiskStall: percentiles(stalls),
      frozen: percentiles(freezes),
      plannedLeave: percentiles(leaves),
      timesMs: {
        kill9: kills.map(Math.round),
        kill9AfterDiskStall: stalls.map(Math.round),
        frozen: freezes.map(Math.round),
        plannedLeave: leaves.map(Math.round),
      },
    };
  } finally {
    await cluster.end();
  }
}

function others(excluded: number): readonly number[] {
  return Array.from({ length: SIZE }, (_, at) => at).filter((at) => at !== excluded);
}

async function kill(cluster: RaftProcesses, fault: "kill" | "freeze" = "kill"): Promise<number> {
  await caughtUp(cluster);
  const leader = await cluster.leader();
  const startMs = performance.now();
  await cluster.child(leader)[fault]();
  await firstCommit(cluster, others(leader));
  const tookMs = performance.now() - startMs;
  await cluster.child(leader).kill();
  await cluster.start(leader, "restart");
  return tookMs;
}

/** Kills the leader once one follower has recovered from a stalled write. */
async function killAfterStall(cluster: RaftProcesses, nthFollower: number): Promise<number> {
  await caughtUp(cluster);
  const follower = others(await cluster.leader())[nthFollower] ?? 0;
  await cluster.child(follower).call("stallDisk", { ms: STALL_MS });
  await firstCommit(cluster, [...cluster.members.keys()]);
  const tookMs = await kill(cluster);
  // Resets its raised election timeout, so that the next round has one slow follower again.
  await cluster.child(follower).kill();
  await cluster.start(follower, "restart");
  return tookMs;
}

async function leave(cluster: RaftProcesses): Promise<number> {
  await caughtUp(cluster);
  const leader = await cluster.leader();
  const startMs = performance.now();
  const handedOver = cluster.child(leader).call("transfer", undefined);
  await firstCommit(cluster, others(leader));
  const tookMs = performance.now() - startMs;
  await handedOver;
  return tookMs;
}

/** Retries until a member in `among` commits a new entry as leader. */
async function firstCommit(cluster: RaftProcesses, among: readonly number[]): Promise<void> {
  for (;;) {
    const leader = await cluster.leader(among);
    try {
      await cluster.child(leader).call("propose", { count: 1, inFlight: 1 });
      return;
    } catch {
      await sleep(1); // Leadership changed again.
    }
  }
}

async function caughtUp(cluster: RaftProcesses): Promise<void> {
  for (;;) {
    const all = await Promise.all(
      cluster.members.map((_, at) => cluster.child(at).call("status", undefined)),
    );
    const [first] = all;
    if (all.every(({ appliedIndex }) => appliedIndex === first?.appliedIndex)) break;
    await sleep(20);
  }
  await sleep(300); // Let peers reconnect to the restarted member.
}
